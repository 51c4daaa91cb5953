// Patches the vDSO, the small library of clock functions that the kernel maps into every process.
//
// Every runtime finds those functions in the vDSO's symbol table when it starts, whether or not it uses libc. The patch
// adds the stub at the end of the vDSO and points the symbols at it. The pages are copied on write, so only that process
// and its forks change.

#include <elf.h>
#include <err.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

#include "skew-stub.h"

#define STUB_MAGIC 0x6b636f6c63776b73

// All 64-bit processes have the same vDSO, so the patched image is built once, from this process's own.
static struct {
  const char *original;
  char *patched;
  size_t size;
  // The position of the stub's data.
  size_t data_offset;
} vdso;

// Returns the position in the patched image of a function or label of the stub.
static size_t stub_offset(const void *code) {
  return vdso.data_offset + sizeof(struct stub_data) + ((const char *)code - __start_skew_stub);
}

// Points all the symbols of a function at its replacement. Returns the function's offset from the stub's data, or 0 if
// this vDSO lacks it.
static int64_t redirect(const char *function, const void *replacement) {
  const Elf64_Ehdr *header = (const void *)vdso.original;
  const Elf64_Shdr *sections = (const void *)(vdso.original + header->e_shoff);
  int64_t offset = 0;
  for (const Elf64_Shdr *section = sections; section < sections + header->e_shnum; section++) {
    if (section->sh_type != SHT_DYNSYM) continue;
    Elf64_Sym *symbols = (void *)(vdso.patched + section->sh_offset);
    for (size_t index = 0; index < section->sh_size / sizeof *symbols; index++) {
      const char *name = vdso.original + sections[section->sh_link].sh_offset + symbols[index].st_name;
      // Skips the prefix `__vdso_` or `__kernel_`.
      if (strncmp(name, "__", 2) == 0 && strchr(name + 2, '_') != NULL) name = strchr(name + 2, '_') + 1;
      if (strcmp(name, function) != 0) continue;
      offset = symbols[index].st_value - vdso.data_offset;
      symbols[index].st_value = stub_offset(replacement);
    }
  }
  return offset;
}

// Builds the patched image, or exits if this kernel's vDSO is unsuitable.
static void build_patched_vdso(void) {
  vdso.original = (const char *)getauxval(AT_SYSINFO_EHDR);
  if (vdso.original == NULL) errx(1, "Clock skew needs a vDSO, but this kernel provides none.");
  const Elf64_Ehdr *original = (const void *)vdso.original;
  size_t file_size = original->e_shoff + original->e_shnum * sizeof(Elf64_Shdr), page = getpagesize();
  size_t code_size = __stop_skew_stub - __start_skew_stub;
  vdso.size = (file_size + page - 1) / page * page;
  vdso.data_offset = (vdso.size - code_size - sizeof(struct stub_data)) & ~15UL;
  if ((vdso.patched = malloc(vdso.size)) == NULL) err(1, "malloc");
  memcpy(vdso.patched, vdso.original, vdso.size);

  Elf64_Ehdr *header = (void *)vdso.patched;
  Elf64_Phdr *segments = (void *)(vdso.patched + header->e_phoff);
  for (Elf64_Phdr *segment = segments; segment < segments + header->e_phnum; segment++) {
    if (segment->p_type != PT_LOAD) continue;
    if (segment->p_vaddr != 0 || segment->p_memsz > vdso.data_offset) {
      errx(1, "Clock skew needs %zu free bytes in the vDSO, but this kernel's has fewer.", vdso.size - vdso.data_offset);
    }
    // Some runtimes check that a symbol lies within the segment.
    segment->p_filesz = segment->p_memsz = vdso.size;
  }
  // If the padding is too small, the stub also replaces the section headers, which only debuggers read.
  if (vdso.data_offset < file_size) header->e_shoff = header->e_shnum = header->e_shstrndx = 0;

  struct stub_data data = {
      .magic = STUB_MAGIC,
      .kernel_clock_gettime = redirect("clock_gettime", stub_clock_gettime),
      .kernel_gettimeofday = redirect("gettimeofday", stub_gettimeofday),
  };
  redirect("time", stub_time);
  if (data.kernel_clock_gettime == 0) errx(1, "Clock skew needs clock_gettime in the vDSO, but this kernel's lacks it.");
  memcpy(vdso.patched + vdso.data_offset, &data, sizeof data);
  memcpy(vdso.patched + stub_offset(__start_skew_stub), __start_skew_stub, code_size);
}

// Opens a file in /proc/THREAD, or returns -1.
static int open_proc(pid_t thread, const char *name, int flags) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/%s", thread, name);
  return open(path, flags);
}

// Reads the start of a file in /proc/THREAD. Returns the number of bytes, or -1.
static ssize_t read_proc(pid_t thread, const char *name, void *buffer, size_t size) {
  int file = open_proc(thread, name, O_RDONLY);
  if (file < 0) return -1;
  ssize_t length = read(file, buffer, size);
  close(file);
  return length;
}

// Returns the address of a thread's vDSO, or 0 if the thread has exited or is not a 64-bit program.
static uint64_t vdso_address(pid_t thread) {
  Elf64_auxv_t entries[64];
  ssize_t count = read_proc(thread, "auxv", entries, sizeof entries) / (ssize_t)sizeof *entries;
  for (ssize_t index = 0; index < count; index++) {
    if (entries[index].a_type == AT_SYSINFO_EHDR) return entries[index].a_un.a_val;
  }
  return 0;
}

// The memory of a process. The file refers to one address space, so that what has been read from it still holds when it
// is written, even if the process calls exec in between.
struct memory {
  int file;
  uint64_t vdso;
};

static struct memory open_memory(pid_t thread) {
  return (struct memory){.file = open_proc(thread, "mem", O_RDWR), .vdso = vdso_address(thread)};
}

static bool read_memory(struct memory memory, uint64_t address, void *buffer, size_t size) {
  return pread(memory.file, buffer, size, address) == (ssize_t)size;
}

// Writes even to read-only pages, as a debugger does to set a breakpoint.
static bool write_vdso(struct memory memory, size_t offset, const void *bytes, size_t size) {
  return pwrite(memory.file, bytes, size, memory.vdso + offset) == (ssize_t)size;
}

// Reads the stub's data. Returns false if the process has no stub.
static bool read_stub_data(struct memory memory, struct stub_data *data) {
  return read_memory(memory, memory.vdso + vdso.data_offset, data, sizeof *data) && data->magic == STUB_MAGIC;
}

// Replaces the vDSO of a process with an image, provided that it still has the original. The process must not have
// looked up any symbols yet.
static bool replace_vdso(pid_t process, const char *image) {
  struct memory memory = open_memory(process);
  char current[vdso.size];
  bool is_replaced = read_memory(memory, memory.vdso, current, vdso.size) &&
                     memcmp(current, vdso.original, vdso.size) == 0 && write_vdso(memory, 0, image, vdso.size);
  close(memory.file);
  return is_replaced;
}

// Changes the skew of a thread's process, which may be running or paused. Returns false if it has no stub.
static bool write_skew(pid_t thread, const struct skew *skew) {
  struct memory memory = open_memory(thread);
  struct stub_data data;
  bool is_written = read_stub_data(memory, &data);
  if (is_written) {
    uint8_t next = data.generation + 1;
    size_t slot = offsetof(struct stub_data, slots) + (next & 1) * sizeof *skew;
    is_written = write_vdso(memory, vdso.data_offset + slot, skew, sizeof *skew) &&
                 write_vdso(memory, vdso.data_offset + offsetof(struct stub_data, generation), &next, 1);
  }
  close(memory.file);
  return is_written;
}
