// The registers of a stopped thread, on x86-64 and arm64.

#include <elf.h>
#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>

typedef struct user_regs_struct registers_t;

// Returns false if the thread has been killed or is not a 64-bit program.
static bool get_registers(pid_t thread, registers_t *registers) {
  struct iovec buffer = {registers, sizeof *registers};
  return ptrace(PTRACE_GETREGSET, thread, NT_PRSTATUS, &buffer) == 0 && buffer.iov_len == sizeof *registers;
}

static bool set_registers(pid_t thread, registers_t *registers) {
  return ptrace(PTRACE_SETREGSET, thread, NT_PRSTATUS, &(struct iovec){registers, sizeof *registers}) == 0;
}

#if defined(__x86_64__)

#define PROGRAM_COUNTER rip
#define PROBE_RESULT r12
// The kernel's internal error code for "restart the call unless a signal handler runs".
#define ERESTARTNOHAND 514

// Makes a thread continue at `address`, with these arguments for a system call.
static void prepare_jump(registers_t *registers, uint64_t address, const uint64_t arguments[6]) {
  registers->rip = address;
  registers->rdi = arguments[0];
  registers->rsi = arguments[1];
  registers->rdx = arguments[2];
  registers->r10 = arguments[3];
  registers->r8 = arguments[4];
  registers->r9 = arguments[5];
  // Otherwise the kernel would move the program counter back to restart an interrupted system call.
  registers->orig_rax = -1;
}

// Hides an interruption that only happened because the thread is traced. Most system calls restart by themselves, but a
// few, such as epoll_wait, fail with EINTR. A program that has no signal handlers need not expect that.
static void restart_interrupted_call(pid_t thread) {
  registers_t registers;
  if (!get_registers(thread, &registers)) return;
  // An interrupted close has released its descriptor.
  if ((int64_t)registers.orig_rax < 0 || registers.orig_rax == SYS_close || (int64_t)registers.rax != -EINTR) return;
  registers.rax = -ERESTARTNOHAND;
  set_registers(thread, &registers);
}

#else

#define PROGRAM_COUNTER pc
#define PROBE_RESULT regs[20]
// The bits of the processor state that are set between an indirect branch and its landing pad.
#define BRANCH_TYPE_BITS 0xc00ULL

static void prepare_jump(registers_t *registers, uint64_t address, const uint64_t arguments[6]) {
  registers->pc = address;
  for (int index = 0; index < 6; index++) registers->regs[index] = arguments[index];
  registers->pstate &= ~BRANCH_TYPE_BITS;
}

// On arm64 the result has replaced the first argument, so the program sees EINTR, as it does after a pause.
static void restart_interrupted_call(pid_t thread) { (void)thread; }

#endif
