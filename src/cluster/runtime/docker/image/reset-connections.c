// Resets the TCP connections of the processes in this PID namespace.
//
//     reset-connections PEER...
//
// A line on standard input is the index of a peer's IPv4 address, counted from 0. A higher index stands for the clients,
// which are all other remote addresses. The response is the number of connections that were reset.
//
// It borrows each socket from its process and disconnects it. The owner gets ECONNRESET and the other end an RST, even
// if the connection is idle. A firewall rule would reset only a sender, and `ss -K` needs a rare kernel option.

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <glob.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static char **peers;
static int peer_count;

// Returns a duplicate of another process's file descriptor, or -1.
static int borrow(int pid, int descriptor) {
  int process = syscall(SYS_pidfd_open, pid, 0);
  if (process < 0) return -1;
  int duplicate = syscall(SYS_pidfd_getfd, process, descriptor, 0);
  close(process);
  return duplicate;
}

// Returns the index of the other end of a socket, or -1 unless it is an established connection to another machine.
static int remote_end(int socket) {
  struct tcp_info info;
  union { struct sockaddr any; struct sockaddr_in v4; struct sockaddr_in6 v6; } remote;
  if (getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info}) < 0 || info.tcpi_state != TCP_ESTABLISHED) return -1;
  if (getpeername(socket, &remote.any, &(socklen_t){sizeof remote}) < 0) return -1;
  int is_v4 = remote.any.sa_family == AF_INET;
  if (!is_v4 && !IN6_IS_ADDR_V4MAPPED(&remote.v6.sin6_addr)) return -1;
  in_addr_t address = is_v4 ? remote.v4.sin_addr.s_addr : remote.v6.sin6_addr.s6_addr32[3];
  if (ntohl(address) >> 24 == IN_LOOPBACKNET) return -1;
  int index = 0;
  while (index < peer_count && inet_addr(peers[index]) != address) index++;
  return index;
}

static int reset_connections(int index) {
  glob_t found = {0};
  glob("/proc/[0-9]*/fd/*", GLOB_NOSORT, NULL, &found);
  int count = 0;
  for (size_t i = 0; i < found.gl_pathc; i++) {
    char target[sizeof "socket:"] = {0};
    int pid, descriptor;
    if (readlink(found.gl_pathv[i], target, sizeof target - 1) < 0 || strcmp(target, "socket:") != 0) continue;
    if (sscanf(found.gl_pathv[i], "/proc/%d/fd/%d", &pid, &descriptor) != 2) continue;
    int socket = borrow(pid, descriptor);
    if (socket < 0) continue;
    struct sockaddr nowhere = {.sa_family = AF_UNSPEC};
    if (remote_end(socket) == index && connect(socket, &nowhere, sizeof nowhere) == 0) count++;
    close(socket);
  }
  globfree(&found);
  return count;
}

int main(int argc, char **argv) {
  peers = argv + 1;
  peer_count = argc - 1;
  if (borrow(getpid(), STDIN_FILENO) < 0) {
    perror("reset-connections: pidfd_getfd");
    return 1;
  }
  setlinebuf(stdout);
  puts("ready");
  for (int index; scanf("%d", &index) == 1;) printf("%d\n", reset_connections(index < peer_count ? index : peer_count));
  return 0;
}
