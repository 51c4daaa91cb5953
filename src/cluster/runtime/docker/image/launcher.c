// The main process of a server's container. It starts the server whenever the agent in the holder asks for that.
//
//     launcher SOCKET
//
// It is linked statically, so it runs in any image, and it runs as the image's user with the image's environment. Because
// it outlives the server, a restart takes milliseconds and may use different arguments. As a subreaper it adopts daemons,
// so the server's processes are exactly its descendants.
//
// A request is a series of strings that each end with a null byte: the working directory, the number of environment
// variables, the variables, the number of arguments, and the arguments. The responses and events are lines:
//
//     launcher PID       once, after connecting
//     started PID FD     the server is running, and its output can be read from /proc/<launcher>/fd/FD
//     failed REASON      the server could not be executed
//     exited CODE SIGNAL the server has exited; SIGNAL is 0 if it exited by itself

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

static int agent;
static FILE *requests;
static pid_t server;
// The read end of the latest server's output.
static int output = -1;

// Reads the next string of a request. Exits if the agent is gone.
static char *read_string(void) {
  char *string = NULL;
  size_t capacity = 0;
  if (getdelim(&string, &capacity, '\0', requests) < 0) exit(0);
  return string;
}

// Reads a count and that many strings into a null-terminated array.
static char **read_list(void) {
  char *text = read_string();
  int count = atoi(text);
  char **list = calloc(count + 1, sizeof *list);
  for (int index = 0; index < count; index++) list[index] = read_string();
  free(text);
  return list;
}

static void free_list(char **list) {
  for (char **string = list; *string != NULL; string++) free(*string);
  free(list);
}

// Runs in the child. Returns only if the server cannot be executed.
static void become_server(const char *directory, char **environment, char **arguments, int log) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  setsid();
  dup2(log, STDOUT_FILENO);
  dup2(log, STDERR_FILENO);
  for (char **variable = environment; *variable != NULL; variable++) putenv(*variable);
  if (chdir(directory) == 0) execvp(arguments[0], arguments);
}

static void start_server(void) {
  char *directory = read_string();
  char **environment = read_list();
  char **arguments = read_list();
  int log[2], failure[2], error = 0;
  if (output >= 0) close(output);
  if (pipe2(log, O_CLOEXEC) < 0 || pipe2(failure, O_CLOEXEC) < 0) exit(1);
  // A server that has switched users may reopen /dev/stdout.
  fchmod(log[1], 0666);
  output = log[0];
  pid_t child = fork();
  if (child < 0) error = errno;
  if (child == 0) {
    become_server(directory, environment, arguments, log[1]);
    _exit(write(failure[1], &errno, sizeof errno) > 0 ? 127 : 1);
  }
  close(log[1]);
  close(failure[1]);
  // A successful exec closes the pipe without writing to it.
  if (child > 0 && read(failure[0], &error, sizeof error) <= 0) {
    server = child;
    dprintf(agent, "started %d %d\n", server, output);
  } else {
    dprintf(agent, "failed %s\n", strerror(error));
  }
  close(failure[0]);
  free(directory);
  free_list(environment);
  free_list(arguments);
}

static void reap_children(int signals) {
  struct signalfd_siginfo info;
  if (read(signals, &info, sizeof info) < 0) return;
  int status;
  for (pid_t child; (child = waitpid(-1, &status, WNOHANG)) > 0;) {
    if (child != server) continue;
    server = 0;
    dprintf(agent, "exited %d %d\n", WEXITSTATUS(status), WIFSIGNALED(status) ? WTERMSIG(status) : 0);
  }
}

int main(int count, char **argv) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  if (count < 2) return 2;
  snprintf(address.sun_path, sizeof address.sun_path, "%s", argv[1]);
  // The image's working directory may be its data directory, which a faulty disk is mounted over.
  if (chdir("/") < 0 || prctl(PR_SET_CHILD_SUBREAPER, 1) < 0) return 1;

  // All signals are blocked, because some entrypoints signal their parent or every process that they can.
  sigset_t all, children;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, NULL);
  sigemptyset(&children);
  sigaddset(&children, SIGCHLD);
  int signals = signalfd(-1, &children, SFD_CLOEXEC);

  agent = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (connect(agent, (struct sockaddr *)&address, sizeof address) < 0) return 1;
  // The agent waits for a response before it sends another request, so the buffer never holds one that poll cannot see.
  requests = fdopen(agent, "r");
  dprintf(agent, "launcher %d\n", getpid());

  struct pollfd inputs[] = {{.fd = signals, .events = POLLIN}, {.fd = agent, .events = POLLIN}};
  for (;;) {
    if (poll(inputs, 2, -1) <= 0) continue;
    if (inputs[0].revents) reap_children(signals);
    if (inputs[1].revents) start_server();
  }
}
