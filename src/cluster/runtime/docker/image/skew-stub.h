// The stub: code that skew-clock copies into the vDSO of a server process, where it wraps the kernel's clock functions.
//
// It runs at another address than it was linked for, in a program that may have no libc. So it must not refer to
// anything outside its own section, and it finds its data relative to the program counter.

#include <stdint.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>

#define MILLION 1000000
#define SECOND_NS 1000000000

// The error of a clock.
struct skew {
  int64_t offset_ns;
  int64_t drift_ppm;
  // The true wall-clock time at which the drift starts.
  int64_t since_ns;
};

// The stub's data, which immediately precedes its code. The process itself can only read it.
struct stub_data {
  uint64_t magic;
  // The addresses of the kernel's own functions, relative to this structure.
  int64_t kernel_clock_gettime, kernel_gettimeofday;
  // Writes to another process are not atomic. So the tracer fills the idle slot, and then increments `generation`, whose
  // lowest bit selects the slot.
  struct skew slots[2];
  uint8_t generation;
} __attribute__((aligned(16)));

// The linker defines these as the bounds of the section.
extern const char __start_skew_stub[], __stop_skew_stub[];

// The probe (below) saves only the general registers of the thread that it borrows. An arm64 vDSO may be mapped with
// branch target identification, which requires a landing pad in each function.
#if defined(__x86_64__)
#define STUB_TARGET "general-regs-only"
#define LOAD_STUB_ADDRESS "lea __start_skew_stub(%%rip), %0"
#else
#define STUB_TARGET "general-regs-only,branch-protection=bti"
#define LOAD_STUB_ADDRESS "adr %0, __start_skew_stub"
#endif
#define STUB __attribute__((section("skew_stub"), target(STUB_TARGET), no_stack_protector, noipa, used)) static

STUB const struct stub_data *stub_data(void) {
  const struct stub_data *code;
  __asm__(LOAD_STUB_ADDRESS : "=r"(code));
  return code - 1;
}

STUB int true_clock_gettime(clockid_t clock, struct timespec *time) {
  const struct stub_data *data = stub_data();
  return ((int (*)(clockid_t, struct timespec *))((intptr_t)data + data->kernel_clock_gettime))(clock, time);
}

// Converts a true wall-clock time to the time that the process should see, in nanoseconds.
STUB uint64_t skewed_ns(int64_t true_ns) {
  const struct stub_data *data = stub_data();
  uint8_t generation;
  int64_t result;
  do {
    generation = __atomic_load_n(&data->generation, __ATOMIC_ACQUIRE);
    const volatile struct skew *skew = &data->slots[generation & 1];
    int64_t elapsed = true_ns - skew->since_ns, ppm = skew->drift_ppm;
    // The product is split to avoid overflow.
    result = true_ns + skew->offset_ns + elapsed / MILLION * ppm + elapsed % MILLION * ppm / MILLION;
    __atomic_thread_fence(__ATOMIC_ACQUIRE);
  } while (generation != __atomic_load_n(&data->generation, __ATOMIC_RELAXED));
  // Linux does not allow a wall clock before 1970 either.
  return result < 0 ? 0 : result;
}

STUB int stub_clock_gettime(clockid_t clock, struct timespec *time) {
  int error = true_clock_gettime(clock, time);
  if (error != 0 || (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE && clock != CLOCK_TAI)) return error;
  uint64_t now = skewed_ns(time->tv_sec * SECOND_NS + time->tv_nsec);
  time->tv_sec = now / SECOND_NS;
  time->tv_nsec = now % SECOND_NS;
  return 0;
}

STUB int stub_gettimeofday(struct timeval *time, void *zone) {
  const struct stub_data *data = stub_data();
  int error = ((int (*)(struct timeval *, void *))((intptr_t)data + data->kernel_gettimeofday))(time, zone);
  if (error != 0 || time == NULL) return error;
  uint64_t now_us = skewed_ns(time->tv_sec * SECOND_NS + time->tv_usec * 1000) / 1000;
  time->tv_sec = now_us / MILLION;
  time->tv_usec = now_us % MILLION;
  return 0;
}

STUB time_t stub_time(time_t *result) {
  struct timespec now;
  stub_clock_gettime(CLOCK_REALTIME_COARSE, &now);
  if (result != NULL) *result = now.tv_sec;
  return now.tv_sec;
}

// Returns how far the process's clock_gettime is from the true time, in nanoseconds.
STUB int64_t stub_measure(void) {
  struct timespec before, seen, after;
  // A thread that is preempted between the calls tries again.
  for (int attempt = 0; attempt < 10; attempt++) {
    true_clock_gettime(CLOCK_REALTIME, &before);
    stub_clock_gettime(CLOCK_REALTIME, &seen);
    true_clock_gettime(CLOCK_REALTIME, &after);
    if (after.tv_sec == before.tv_sec && after.tv_nsec - before.tv_nsec < 50000) break;
  }
  return (seen.tv_sec - before.tv_sec) * SECOND_NS + seen.tv_nsec - before.tv_nsec;
}

// The probe calls `stub_measure` on a temporary stack, because the thread's own may have no room: a goroutine's is only
// a few kilobytes. The tracer presets the arguments of mmap, and takes the thread back at the final munmap. The result is
// in a callee-saved register, which stays unchanged if mmap fails.
extern const char stub_probe[], stub_probe_end[];

#define PROBE_STACK_BYTES 16384
#define QUOTE(text) #text
#define NUMBER(macro) QUOTE(macro)

__asm__(".pushsection skew_stub, \"ax\", @progbits\n"
        ".balign 16\n"
        // The arm64 linker resolves a reference through the global offset table correctly only for a global label.
        ".globl stub_probe, stub_probe_end\n"
        "stub_probe:\n"
#if defined(__x86_64__)
        "  mov $" NUMBER(SYS_mmap) ", %eax\n"
        "  syscall\n"
        "  mov %rax, %rbx\n"
        "  test %rax, %rax\n"
        "  js 1f\n"
        "  lea " NUMBER(PROBE_STACK_BYTES) "(%rax), %rsp\n"
        "  cld\n"
        "  call stub_measure\n"
        "  mov %rax, %r12\n"
        "1:mov %rbx, %rdi\n"
        "  mov $" NUMBER(PROBE_STACK_BYTES) ", %esi\n"
        "  mov $" NUMBER(SYS_munmap) ", %eax\n"
        "  syscall\n"
        "stub_probe_end:\n"
        "  jmp stub_probe_end\n"
#else
        "  mov x8, #" NUMBER(SYS_mmap) "\n"
        "  svc #0\n"
        "  mov x19, x0\n"
        "  tbnz x0, #63, 1f\n"
        "  add sp, x0, #" NUMBER(PROBE_STACK_BYTES) "\n"
        "  bl stub_measure\n"
        "  mov x20, x0\n"
        "1:mov x0, x19\n"
        "  mov x1, #" NUMBER(PROBE_STACK_BYTES) "\n"
        "  mov x8, #" NUMBER(SYS_munmap) "\n"
        "  svc #0\n"
        "stub_probe_end:\n"
        "  b stub_probe_end\n"
#endif
        ".popsection");
