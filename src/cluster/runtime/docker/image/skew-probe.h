// Reads the clock from inside the server: borrows one of its threads, has it run the stub's probe, and puts it back.
//
// The thread is taken and returned at the same kind of stop (PTRACE_EVENT_STOP), just before the kernel delivers
// signals and restarts interrupted system calls. So both happen afterward as if nothing had intervened, and a paused
// thread stays paused without executing any of the server's code.

#include <linux/rseq.h>

#include "skew-tracer.h"

// How long to wait for a thread to stop. It cannot while it waits for a slow disk.
#define STOP_TIMEOUT_NS (2LL * SECOND_NS)
#define NO_DEADLINE INT64_MAX
#define NO_READING INT64_MIN
// The stop signal that PTRACE_O_TRACESYSGOOD reports for a system call.
#define SYSTEM_CALL_STOP (SIGTRAP | 0x80)

static int64_t now_ns(clockid_t clock) {
  struct timespec now = {0};
  clock_gettime(clock, &now);
  return now.tv_sec * SECOND_NS + now.tv_nsec;
}

static void wait_for_events(void) { poll(&(struct pollfd){.fd = notifications, .events = POLLIN}, 1, 10); }

// Waits for the next stop of a thread, and serves all others meanwhile. Returns false if it is gone or too late.
static bool await_stop(pid_t thread, int *status, int64_t deadline) {
  enum outcome outcome;
  while ((outcome = handle_events(thread, status)) == PENDING && now_ns(CLOCK_MONOTONIC) < deadline) wait_for_events();
  return outcome == STOPPED;
}

// Brings a running or paused thread to a PTRACE_EVENT_STOP.
static bool interrupt(pid_t thread, int *status, int64_t deadline) {
  if (ptrace(PTRACE_INTERRUPT, thread, 0L, 0L) < 0) return false;
  while (await_stop(thread, status, deadline)) {
    if (event_of(*status) == PTRACE_EVENT_STOP) return true;
    // Any other stop cancels the request.
    ptrace(PTRACE_INTERRUPT, thread, 0L, 0L);
    resume(thread, *status);
  }
  return false;
}

// Aborts the restartable sequence (rseq) that a thread is in, if any. The kernel does that to a preempted thread, and
// allocators such as TCMalloc depend on it, but it cannot once the thread has been moved to the probe.
static void abort_restartable_sequence(pid_t thread, struct memory memory, registers_t *registers) {
  struct __ptrace_rseq_configuration area;
  struct rseq_cs sequence;
  uint64_t address;
  if (ptrace(PTRACE_GET_RSEQ_CONFIGURATION, thread, sizeof area, &area) > 0 &&
      read_memory(memory, area.rseq_abi_pointer + offsetof(struct rseq, rseq_cs), &address, sizeof address) &&
      read_memory(memory, address, &sequence, sizeof sequence) &&
      registers->PROGRAM_COUNTER - sequence.start_ip < sequence.post_commit_offset) {
    registers->PROGRAM_COUNTER = sequence.abort_ip;
  }
}

// Lets a thread run until it has finished the probe, and stops it again. Returns false if it is gone.
static bool finish_probe(pid_t thread, uint64_t end, int *status, int64_t *reading) {
  for (long signal = 0;;) {
    ptrace(PTRACE_SYSCALL, thread, 0L, signal);
    if (!await_stop(thread, status, NO_DEADLINE)) return false;
    // SIGSTOP cannot be blocked. It takes effect once the thread has been returned.
    signal = event_of(*status) == 0 && WSTOPSIG(*status) == SIGSTOP ? SIGSTOP : 0;
    if (signal != 0 || event_of(*status) != 0) continue;
    // Any other signal was caused by the probe itself, as under a seccomp filter, and must not reach the server.
    registers_t registers;
    if (WSTOPSIG(*status) != SYSTEM_CALL_STOP || !get_registers(thread, &registers)) break;
    if (registers.PROGRAM_COUNTER != end) continue;
    *reading = registers.PROBE_RESULT;
    break;
  }
  ptrace(PTRACE_INTERRUPT, thread, 0L, 0L);
  ptrace(PTRACE_CONT, thread, 0L, 0L);
  // A pending PTRACE_EVENT_STOP precedes all signals.
  return await_stop(thread, status, NO_DEADLINE);
}

// Runs the probe on an interrupted thread, and then restores and resumes it.
static int64_t run_probe(pid_t thread, struct memory memory, int status) {
  const uint64_t mmap_arguments[] = {0, PROBE_STACK_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0};
  uint64_t saved_mask, all_signals = -1;
  registers_t saved;
  int64_t reading = NO_READING;
  if (get_registers(thread, &saved) && ptrace(PTRACE_GETSIGMASK, thread, sizeof saved_mask, &saved_mask) == 0) {
    abort_restartable_sequence(thread, memory, &saved);
    registers_t registers = saved;
    prepare_jump(&registers, memory.vdso + stub_offset(stub_probe), mmap_arguments);
    registers.PROBE_RESULT = NO_READING;
    ptrace(PTRACE_SETSIGMASK, thread, sizeof all_signals, &all_signals);
    set_registers(thread, &registers);
    if (!finish_probe(thread, memory.vdso + stub_offset(stub_probe_end), &status, &reading)) return NO_READING;
    set_registers(thread, &saved);
    ptrace(PTRACE_SETSIGMASK, thread, sizeof saved_mask, &saved_mask);
  }
  resume(thread, status);
  return reading;
}

// Returns whether a thread is waiting for a lock or a condition. It stops at once, and its timeout is unaffected.
static bool is_idle(pid_t thread) {
  char text[16] = "";
  read_proc(thread, "syscall", text, sizeof text - 1);
  return atoi(text) == SYS_futex || atoi(text) == SYS_restart_syscall;
}

static int64_t read_process_clock(pid_t process, int64_t deadline) {
  pid_t thread = find_thread(process, is_idle);
  int status;
  if (thread == 0 || !interrupt(thread, &status, deadline)) return NO_READING;
  if (!is_paused(status)) restart_interrupted_call(thread);
  struct memory memory = open_memory(thread);
  struct stub_data data;
  int64_t reading;
  if (read_stub_data(memory, &data)) {
    reading = run_probe(thread, memory, status);
  } else {
    // A 32-bit program has another vDSO, and sees the true time. Any other process without the stub has just been
    // killed, or is the launcher's child before its exec.
    registers_t registers;
    errno = 0;
    reading = !get_registers(thread, &registers) && errno == 0 ? 0 : NO_READING;
    resume(thread, status);
  }
  close(memory.file);
  return reading;
}

// Returns the process that has used the most CPU time, which is the server rather than a script that started it.
static pid_t busiest_process(void) {
  pid_t busiest = 0;
  int64_t max_ns = -1;
  for (size_t index = 0; index < process_count; index++) {
    clockid_t clock;
    int64_t used_ns = clock_getcpuclockid(processes[index], &clock) == 0 ? now_ns(clock) : -1;
    if (used_ns <= max_ns) continue;
    max_ns = used_ns;
    busiest = processes[index];
  }
  return busiest;
}

// Returns the error of the server's wall clock in nanoseconds, or NO_READING if it has no process that can be stopped.
static int64_t read_server_clock(void) {
  int64_t deadline = now_ns(CLOCK_MONOTONIC) + STOP_TIMEOUT_NS;
  for (;; wait_for_events()) {
    int status;
    handle_events(0, &status);
    if (process_count == 0 || now_ns(CLOCK_MONOTONIC) >= deadline) return NO_READING;
    int64_t reading = read_process_clock(busiest_process(), deadline);
    if (reading != NO_READING) return reading;
  }
}
