// Follows the launcher's descendants with ptrace, and gives each new program the patched vDSO and the current skew.
//
// Every thread is traced, because any of them may start a program. A thread stops only when it is created, forks, calls
// exec or receives a signal; its other system calls run at full speed. If the tracer exits, all of them keep running.

#include <dirent.h>
#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include "skew-registers.h"
#include "skew-vdso.h"

// The maximum number of stopped threads that are collected before they are resumed.
#define MAX_BATCH 256

static pid_t launcher;
static struct skew current_skew;
// A descriptor that becomes readable when a traced thread has stopped or exited.
static int notifications;
// The server's processes.
static pid_t *processes;
static size_t process_count;

// Returns the index of a process, or `process_count` if it is unknown.
static size_t index_of(pid_t process) {
  size_t index = 0;
  while (index < process_count && processes[index] != process) index++;
  return index;
}

static bool has_thread(pid_t process, pid_t thread) { return tgkill(process, thread, 0) == 0 || errno != ESRCH; }

// Returns a live thread of a process, if possible one that satisfies `is_preferred`, or 0 if there is none. The main
// thread may have exited before the others.
static pid_t find_thread(pid_t process, bool (*is_preferred)(pid_t thread)) {
  DIR *threads = fdopendir(open_proc(process, "task", O_RDONLY));
  if (threads == NULL) return 0;
  pid_t found = 0;
  char byte;
  for (struct dirent *entry; (entry = readdir(threads)) != NULL;) {
    pid_t thread = atoi(entry->d_name);
    if (thread == 0 || read_proc(thread, "auxv", &byte, 1) != 1) continue;
    bool is_best = is_preferred == NULL || is_preferred(thread);
    if (is_best || found == 0) found = thread;
    if (is_best) break;
  }
  closedir(threads);
  return found;
}

// Changes the skew of all current and future processes.
static void set_skew(struct skew skew) {
  current_skew = skew;
  for (size_t index = 0; index < process_count; index++) {
    if (!write_skew(processes[index], &skew)) write_skew(find_thread(processes[index], NULL), &skew);
  }
}

// Returns the PTRACE_EVENT_… of a wait status, or 0 if the thread stopped for a signal or a system call.
static int event_of(int status) { return status >> 16; }

// Returns whether a thread stopped because its process is paused, as by SIGSTOP.
static bool is_paused(int status) { return event_of(status) == PTRACE_EVENT_STOP && WSTOPSIG(status) != SIGTRAP; }

// Keeps track of processes and their clocks.
static void record_event(pid_t thread, int status) {
  if (!WIFSTOPPED(status)) {
    size_t index = index_of(thread);
    if (index < process_count) processes[index] = processes[--process_count];
  } else if (event_of(status) == PTRACE_EVENT_EXEC) {
    if (replace_vdso(thread, vdso.patched)) write_skew(thread, &current_skew);
  } else if (event_of(status) == PTRACE_EVENT_STOP && thread != launcher && has_thread(thread, thread) &&
             index_of(thread) == process_count) {
    if ((processes = reallocarray(processes, process_count + 1, sizeof *processes)) == NULL) err(1, "malloc");
    processes[process_count++] = thread;
    // A new process has a copy of its parent's skew, which may have changed since the fork.
    write_skew(thread, &current_skew);
  }
}

// Lets a stopped thread do what it would have done without a tracer.
static void resume(pid_t thread, int status) {
  long signal = event_of(status) == 0 ? WSTOPSIG(status) : 0;
  // A traced thread is woken even by signals that it ignores. A pause interrupts system calls in any case.
  if (signal != 0 && signal != SIGSTOP && signal != SIGCONT) restart_interrupted_call(thread);
  ptrace(is_paused(status) ? PTRACE_LISTEN : PTRACE_CONT, thread, 0L, signal);
}

enum outcome { PENDING, STOPPED, GONE };

// Handles the pending events of all threads, but leaves the thread `awaited` stopped and stores its wait status.
// A thread that exits or starts another program is GONE.
static enum outcome handle_events(pid_t awaited, int *awaited_status) {
  struct signalfd_siginfo notification;
  while (read(notifications, &notification, sizeof notification) > 0) continue;

  // waitpid always favors the same threads, so resuming them right away could starve the others.
  struct { pid_t thread; int status; } batch[MAX_BATCH];
  int count = 0, status;
  enum outcome outcome = PENDING;
  for (pid_t thread; count < MAX_BATCH && (thread = waitpid(-1, &status, __WALL | WNOHANG)) > 0;) {
    record_event(thread, status);
    // An exit or an exec supersedes an earlier stop.
    for (int index = 0; index < count; index++) {
      if (batch[index].thread == thread) batch[index] = batch[--count];
    }
    if (thread == awaited && outcome != GONE) {
      outcome = WIFSTOPPED(status) && event_of(status) != PTRACE_EVENT_EXEC ? STOPPED : GONE;
      *awaited_status = status;
      if (outcome == STOPPED) continue;
    }
    if (!WIFSTOPPED(status)) continue;
    batch[count].thread = thread;
    batch[count++].status = status;
  }
  for (int index = 0; index < count; index++) resume(batch[index].thread, batch[index].status);
  // The notification of the remaining events has been consumed.
  if (count == MAX_BATCH) raise(SIGCHLD);
  return outcome;
}

// Starts tracing the future descendants of a single-threaded process, or exits with the reason.
static void trace_launcher(pid_t pid) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGCHLD);
  sigprocmask(SIG_BLOCK, &signals, NULL);
  if ((notifications = signalfd(-1, &signals, SFD_NONBLOCK)) < 0) err(1, "signalfd");
  launcher = pid;
  long options =
      PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACECLONE | PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD;
  if (ptrace(PTRACE_SEIZE, launcher, 0L, options) < 0) err(1, "Clock skew needs ptrace, but cannot trace process %d", pid);
  // This changes nothing, but shows whether the kernel allows such writes.
  if (!replace_vdso(launcher, vdso.original)) err(1, "Clock skew needs to write to /proc/%d/mem, but cannot", pid);
}
