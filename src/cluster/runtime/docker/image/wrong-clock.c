// Skews the wall clock of a server in any language. The agent preloads this library and sets the skew in a shared file.
//
// Programs read the clock through the vDSO, a set of functions that the kernel maps into each process. Some, such as Go
// programs, bypass libc to call them, so this library patches the process's own copy of those functions. Monotonic clocks
// are unaffected.

#define _GNU_SOURCE
#include <elf.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL

// The shared file. The agent writes the inactive setting first and then switches `current`.
static const volatile struct {
  int64_t current;
  struct {
    int64_t offset_ns;
    // The monotonic time at which the drift starts.
    int64_t since_ns;
    int64_t drift_ppm;
  } settings[2];
} *fault;

// The functions below may run on the small stack of a thread unknown to libc, so they make raw system calls.
static long call_kernel(long number, long first, long second) {
#if defined(__x86_64__)
  long result;
  __asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(first), "S"(second) : "rcx", "r11", "memory");
  return result;
#elif defined(__aarch64__)
  register long x8 __asm__("x8") = number;
  register long x0 __asm__("x0") = first;
  register long x1 __asm__("x1") = second;
  __asm__ volatile("svc #0" : "+r"(x0) : "r"(x8), "r"(x1) : "memory");
  return x0;
#else
#error "Clock skew is supported only on x86-64 and arm64."
#endif
}

static int64_t read_clock(clockid_t clock) {
  struct timespec time;
  call_kernel(SYS_clock_gettime, clock, (long)&time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

static int64_t wrong_time(clockid_t clock) {
  const volatile __typeof__(fault->settings[0]) *setting = &fault->settings[fault->current & 1];
  int64_t error = setting->offset_ns;
  if (setting->drift_ppm != 0) {
    int64_t elapsed = read_clock(CLOCK_MONOTONIC) - setting->since_ns;
    // The product is split to avoid overflow.
    error += elapsed / 1000000 * setting->drift_ppm + elapsed % 1000000 * setting->drift_ppm / 1000000;
  }
  return read_clock(clock) + error;
}

static int wrong_clock_gettime(clockid_t clock, struct timespec *time) {
  if (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE) {
    return (int)call_kernel(SYS_clock_gettime, clock, (long)time);
  }
  int64_t now = wrong_time(clock);
  time->tv_sec = now / SECOND;
  time->tv_nsec = now % SECOND;
  return 0;
}

static int wrong_gettimeofday(struct timeval *time, void *zone) {
  if (time == NULL) return (int)call_kernel(SYS_gettimeofday, 0, (long)zone);
  int64_t now = wrong_time(CLOCK_REALTIME);
  time->tv_sec = now / SECOND;
  time->tv_usec = now % SECOND / 1000;
  return 0;
}

static time_t wrong_seconds(time_t *time) {
  time_t now = wrong_time(CLOCK_REALTIME) / SECOND;
  if (time != NULL) *time = now;
  return now;
}

// Returns the replacement for a vDSO function, or NULL.
static void *replacement_of(const char *name) {
  if (strcmp(name, "__vdso_clock_gettime") == 0 || strcmp(name, "__kernel_clock_gettime") == 0) return wrong_clock_gettime;
  if (strcmp(name, "__vdso_gettimeofday") == 0 || strcmp(name, "__kernel_gettimeofday") == 0) return wrong_gettimeofday;
  return strcmp(name, "__vdso_time") == 0 ? wrong_seconds : NULL;
}

// Overwrites the start of a function with a jump. The vDSO is read-only, but /proc/self/mem ignores that.
static void replace(int memory, char *function, void *replacement) {
#if defined(__x86_64__)
  // movabs rax, replacement; jmp rax
  unsigned char jump[] = {0x48, 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xe0};
  memcpy(jump + 2, &replacement, sizeof replacement);
#else
  // ldr x16, replacement; br x16
  unsigned char jump[] = {0x50, 0x00, 0x00, 0x58, 0x00, 0x02, 0x1f, 0xd6, 0, 0, 0, 0, 0, 0, 0, 0};
  memcpy(jump + 8, &replacement, sizeof replacement);
#endif
  if (pwrite(memory, jump, sizeof jump, (off_t)(uintptr_t)function) == sizeof jump) {
    __builtin___clear_cache(function, function + sizeof jump);
  }
}

__attribute__((constructor)) static void replace_clocks(void) {
  const char *path = getenv("SPLITBRAIN_CLOCK");
  char *vdso = (char *)getauxval(AT_SYSINFO_EHDR);
  if (path == NULL || vdso == NULL) return;
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  void *mapped = mmap(NULL, sizeof *fault, PROT_READ, MAP_SHARED, file, 0);
  close(file);
  if (mapped == MAP_FAILED) return;
  fault = mapped;
  int memory = open("/proc/self/mem", O_RDWR | O_CLOEXEC);
  if (memory < 0) return;
  const Elf64_Ehdr *header = (void *)vdso;
  const Elf64_Shdr *sections = (void *)(vdso + header->e_shoff);
  for (int section = 0; section < header->e_shnum; section++) {
    if (sections[section].sh_type != SHT_DYNSYM) continue;
    const Elf64_Sym *symbols = (void *)(vdso + sections[section].sh_offset);
    const char *names = vdso + sections[sections[section].sh_link].sh_offset;
    for (size_t symbol = 0; symbol < sections[section].sh_size / sizeof *symbols; symbol++) {
      void *replacement = replacement_of(names + symbols[symbol].st_name);
      if (replacement != NULL) replace(memory, vdso + symbols[symbol].st_value, replacement);
    }
  }
  close(memory);
}
