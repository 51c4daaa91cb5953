// A FUSE file system that injects disk faults and power failures, in the manner of LazyFS.
//
//     faulty-disk LAUNCHER_PID PATH
//
// It is mounted over the directory PATH in the launcher's mount namespace, and passes every change through to that
// backing directory at once. Undo logs record what is not durable yet, and a power failure rolls that back.
//
// The crash model follows Pillai et al., "All File Systems Are Not Created Equal" (ALICE, OSDI 2014), and Mohan et al.,
// "Finding Crash-Consistency Bugs with Bounded Black-Box Crash Testing" (CrashMonkey, OSDI 2018). POSIX would allow
// more to be lost, but a program may rely on what ext4, XFS and Btrfs all guarantee.
//
// - The contents and size of a file are durable after fsync, fdatasync, msync or an O_SYNC write. Until then, sectors
//   of 512 bytes reach the disk atomically and in any order, except that no write passes a truncation.
// - Creating, linking, renaming or removing an entry is atomic. It is durable after an fsync of its directory, or of
//   the file that it names. It does not wait for the file's contents, so a renamed file can be empty after a crash.
// - A durable directory change makes the earlier ones that it depends on durable: those of the same name or file, and
//   all of them if either change creates, moves or removes a directory.
// - An fsync of a file whose name is already durable, such as a log, commits all earlier directory changes. ext4 and
//   XFS do that whenever an fsync commits their journal, and ZooKeeper, for one, depends on it.
// - The remaining directory changes reach the disk in order. Owners, modes and times are durable at once.
// - sync and syncfs have no effect, because the kernel does not send them to a FUSE file system.
//
// Standard input takes one command per line. The response is a line with the counters.
//
//     full                 keeps files from growing
//     error                makes fsync fail and discard the writes that it should have flushed
//     lying                makes fsync succeed without doing anything
//     heal                 ends full, error and lying
//     slow MS              adds this latency to every fsync
//     flush                makes everything durable
//     power-off HOW SEED   kills the server, and leaves unsynced changes lost, torn or reordered
//     crash-point HOW SEED CALL N    does that inside the Nth write, fsync or rename, and prints "!crash-point"
//     power-on             mounts the file system again, for a server that is about to start
//     counters             does nothing else
//
// There is one thread, which never blocks on a request, so commands and power failures are atomic.

#include "faulty-disk.h"
#include <dirent.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/resource.h>

static pid_t launcher;
static const char *mount_point;
static int own_namespace, server_namespace;
// The connection to the kernel, which is NULL while the power is off.
static struct fuse_session *session;
static struct fuse_buf request;

// Aborts the connection. All calls fail from now on, and the kernel can no longer write back memory-mapped pages.
static void disconnect(void) {
  if (session == NULL) return;
  abandon_delayed_syncs();
  fuse_session_destroy(session);
  session = NULL;
  free(request.mem);
  request = (struct fuse_buf){0};
  forget_lookups();
}

// Mounts the file system, in place of its previous mount if there is one. A new mount has empty caches.
static void mount_disk(void) {
  static bool is_mounted;
  int device = require(open("/dev/fuse", O_RDWR | O_NONBLOCK), "open /dev/fuse");
  char text[128];
  snprintf(text, sizeof text, "fd=%d,rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions", device);
  require(setns(server_namespace, CLONE_NEWNS), "enter the server's mount namespace");
  if (is_mounted) require(umount2(mount_point, MNT_DETACH), "unmount the data directory");
  require(mount("faulty-disk", mount_point, "fuse", MS_NOSUID | MS_NODEV, text), "mount the data directory");
  is_mounted = true;
  require(setns(own_namespace, CLONE_NEWNS), "leave the server's mount namespace");

  struct fuse_args arguments = FUSE_ARGS_INIT(1, (char *[]){"faulty-disk"});
  session = fuse_session_new(&arguments, &operations, sizeof operations, NULL);
  fuse_opt_free_args(&arguments);
  snprintf(text, sizeof text, "/dev/fd/%d", device);
  require(session == NULL ? -1 : fuse_session_mount(session, text), "start a FUSE session");
}

// Returns the parent of a process, or 0 if the process is gone.
static pid_t parent_of(pid_t process) {
  char text[256];
  snprintf(text, sizeof text, "/proc/%d/stat", process);
  int file = open(text, O_RDONLY);
  if (file < 0) return 0;
  ssize_t length = read(file, text, sizeof text - 1);
  close(file);
  text[length < 0 ? 0 : length] = '\0';
  // The name of the program is in parentheses, and may contain any character.
  char *name_end = strrchr(text, ')');
  pid_t parent;
  return name_end != NULL && sscanf(name_end, ") %*c %d", &parent) == 1 ? parent : 0;
}

static bool contains(const pid_t *processes, size_t count, pid_t process) {
  while (count > 0)
    if (processes[--count] == process) return true;
  return false;
}

// Kills all descendants of the launcher. They are stopped first, so that none forks or loses its parent during the search.
static void kill_server(void) {
  pid_t *tree = reallocate(NULL, sizeof *tree);
  tree[0] = launcher;
  size_t count = 1;
  for (size_t previous = 0; count > previous;) {
    previous = count;
    DIR *processes = opendir("/proc");
    require(processes == NULL ? -1 : 0, "list processes");
    for (struct dirent *entry; (entry = readdir(processes)) != NULL;) {
      pid_t process = atoi(entry->d_name);
      if (process <= 0 || contains(tree, count, process) || !contains(tree, count, parent_of(process))) continue;
      kill(process, SIGSTOP);
      tree = reallocate(tree, (count + 1) * sizeof *tree);
      tree[count++] = process;
    }
    closedir(processes);
  }
  while (--count > 0) kill(tree[count], SIGKILL);
  free(tree);
}

// The server is killed first so that it never sees an error, and cannot exit until its calls are aborted.
static void power_off(struct power_failure failure) {
  kill_server();
  disconnect();
  faults.crash_point = (struct crash_point){0};
  // Contents come first, because restoring a removed file copies them.
  counters.discarded_writes += lose_writes(&failure);
  counters.discarded_writes += lose_entries(&failure);
}

static void power_on(void) {
  disconnect();
  counters.discarded_writes += discard_failed_writes();
  mount_disk();
}

// Returns the index of a word in a list that ends with NULL. Exits if it is not there.
static int choose(const char *word, const char *const *choices) {
  for (int index = 0; choices[index] != NULL; index++)
    if (strcmp(word, choices[index]) == 0) return index;
  fprintf(stderr, "faulty-disk: expected a word such as \"%s\", but found \"%s\"\n", choices[0], word);
  exit(2);
}

static void execute(const char *line) {
  static const char *const outcomes[] = {[LOST] = "lost", [TORN] = "torn", [REORDERED] = "reordered", NULL};
  static const char *const calls[] = {[WRITE] = "write", [FSYNC] = "fsync", [RENAME] = "rename", NULL};
  static const char *const failures[] = {[HEALTHY] = "heal", [FULL] = "full", [ERROR] = "error", [LYING] = "lying", NULL};
  char outcome[16], call[16];
  unsigned long seed;
  long number;
  if (sscanf(line, "power-off %15s %lu", outcome, &seed) == 2) {
    power_off((struct power_failure){choose(outcome, outcomes), seed});
  } else if (sscanf(line, "crash-point %15s %lu %15s %ld", outcome, &seed, call, &number) == 4) {
    faults.crash_point = (struct crash_point){choose(call, calls), number, false, {choose(outcome, outcomes), seed}};
  } else if (sscanf(line, "slow %ld", &number) == 1) {
    faults.sync_ms = number;
  } else if (strcmp(line, "power-on") == 0) {
    power_on();
  } else if (strcmp(line, "flush") == 0) {
    persist_all_writes();
    persist_all_entries();
  } else if (strcmp(line, "counters") != 0) {
    faults.failure = choose(line, failures);
  }
  printf("{\"calls\":%ld,\"failedCalls\":%ld,\"delayedSyncs\":%ld,\"ignoredSyncs\":%ld,\"discardedWrites\":%ld,"
         "\"crashPoints\":%ld}\n",
         counters.calls, counters.failed_calls, counters.delayed_syncs, counters.ignored_syncs, counters.discarded_writes,
         counters.crash_points);
}

static void serve_request(void) {
  int size = fuse_session_receive_buf(session, &request);
  if (size > 0) fuse_session_process_buf(session, &request);
  else if (size != -EAGAIN && size != -EINTR) disconnect();
  if (!faults.crash_point.is_reached) return;
  counters.crash_points++;
  // The agent must learn the cause before it sees the server exit.
  puts("!crash-point");
  power_off(faults.crash_point.failure);
}

static void open_backing_directory(void) {
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/ns/mnt", launcher);
  server_namespace = require(open(path, O_RDONLY), "open the server's mount namespace");
  own_namespace = require(open("/proc/self/ns/mnt", O_RDONLY), "open the holder's mount namespace");
  // Symbolic links in the path must be resolved as the server resolves them.
  require(setns(server_namespace, CLONE_NEWNS), "enter the server's mount namespace");
  struct inode backing = {.fd = require(open(mount_point, O_PATH | O_DIRECTORY), "open the data directory")};
  require(setns(own_namespace, CLONE_NEWNS), "leave the server's mount namespace");
  root = find_inode(&backing, ".");
  require(root == NULL ? -1 : 0, "open the data directory");
  root->references++;
  close(backing.fd);
}

int main(int count, char **arguments) {
  if (count != 3 || (launcher = atoi(arguments[1])) <= 0) {
    fprintf(stderr, "usage: faulty-disk LAUNCHER_PID PATH\n");
    return 2;
  }
  mount_point = arguments[2];
  // Every inode that the kernel caches holds a descriptor.
  struct rlimit files;
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
  umask(0);
  // A buffer would hide commands from poll.
  setvbuf(stdin, NULL, _IONBF, 0);
  setvbuf(stdout, NULL, _IOLBF, 0);
  open_backing_directory();
  mount_disk();
  puts("ready");

  for (;;) {
    struct pollfd sources[] = {{STDIN_FILENO, POLLIN, 0}, {session == NULL ? -1 : fuse_session_fd(session), POLLIN, 0}};
    poll(sources, 2, finish_delayed_syncs());
    if (sources[0].revents != 0) {
      char line[128];
      if (fgets(line, sizeof line, stdin) == NULL) return 0;
      line[strcspn(line, "\n")] = '\0';
      execute(line);
    } else if (sources[1].revents != 0) {
      serve_request();
    }
  }
}
