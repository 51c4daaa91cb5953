// Delays packets to emulate slow links.
//
//     late-packets LANES
//
// It accepts each packet in NFQUEUE 0 after a random delay. A packet's mark is the number of its lane, counted from 1. A
// line on standard input has the minimum and maximum delay of each lane in milliseconds: `50 150 0 0 7 7`. It is
// acknowledged with an empty line. The packets of a lane stay in order, and are released immediately when its delay
// changes.

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_queue.h>
#include <linux/netlink.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

struct packet {
  struct packet *next;
  unsigned id; // in network byte order
  double due_ms;
};

struct lane {
  double min_ms, max_ms;
  struct packet *first, *last;
};

static struct lane *lanes;
static unsigned lane_count;
static int kernel;

static double now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

// A netlink message with room for attributes.
struct message {
  struct nlmsghdr header;
  struct nfgenmsg queue;
  char attributes[64];
};

static void add(struct message *message, int type, const void *value, size_t size) {
  struct nlattr attribute = {.nla_type = type, .nla_len = NLA_HDRLEN + size};
  char *end = (char *)message + message->header.nlmsg_len;
  memcpy(end, &attribute, sizeof attribute);
  memcpy(end + NLA_HDRLEN, value, size);
  message->header.nlmsg_len += NLA_ALIGN(attribute.nla_len);
}

static struct message message_of(int type, int flags) {
  return (struct message){
      .header = {.nlmsg_len = NLMSG_LENGTH(sizeof(struct nfgenmsg)),
                 .nlmsg_type = NFNL_SUBSYS_QUEUE << 8 | type,
                 .nlmsg_flags = NLM_F_REQUEST | flags},
      .queue = {.version = NFNETLINK_V0},
  };
}

static void deliver(unsigned id) {
  struct message message = message_of(NFQNL_MSG_VERDICT, 0);
  struct nfqnl_msg_verdict_hdr verdict = {.verdict = htonl(NF_ACCEPT), .id = id};
  add(&message, NFQA_VERDICT_HDR, &verdict, sizeof verdict);
  if (send(kernel, &message, message.header.nlmsg_len, 0) < 0) perror("late-packets: send");
}

// Binds to the queue. Returns false if the kernel does not support NFQUEUE.
static int open_queue(void) {
  kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER);
  // Suppress ENOBUFS when packets arrive faster than they can be read.
  setsockopt(kernel, SOL_NETLINK, NETLINK_NO_ENOBUFS, &(int){1}, sizeof(int));
  setsockopt(kernel, SOL_SOCKET, SO_RCVBUFFORCE, &(int){8 << 20}, sizeof(int));
  struct message message = message_of(NFQNL_MSG_CONFIG, NLM_F_ACK);
  struct nfqnl_msg_config_cmd command = {.command = NFQNL_CFG_CMD_BIND, .pf = htons(AF_INET)};
  struct nfqnl_msg_config_params parameters = {.copy_mode = NFQNL_COPY_META};
  // Do not segment large packets, and accept packets immediately if the queue is full.
  unsigned flags = htonl(NFQA_CFG_F_GSO | NFQA_CFG_F_FAIL_OPEN);
  add(&message, NFQA_CFG_CMD, &command, sizeof command);
  add(&message, NFQA_CFG_PARAMS, &parameters, sizeof parameters);
  add(&message, NFQA_CFG_QUEUE_MAXLEN, &(unsigned){htonl(1 << 16)}, sizeof(unsigned));
  add(&message, NFQA_CFG_FLAGS, &flags, sizeof flags);
  add(&message, NFQA_CFG_MASK, &flags, sizeof flags);
  struct { struct nlmsghdr header; struct nlmsgerr error; } response = {0};
  return send(kernel, &message, message.header.nlmsg_len, 0) >= 0 && recv(kernel, &response, sizeof response, MSG_TRUNC) >= 0 &&
         response.header.nlmsg_type == NLMSG_ERROR && response.error.error == 0;
}

// Delivers a lane's packets that are due by this time.
static void deliver_until(struct lane *from, double time_ms) {
  for (struct packet *packet; (packet = from->first) != NULL && packet->due_ms <= time_ms; free(packet)) {
    deliver(packet->id);
    from->first = packet->next;
  }
}

static void take(unsigned id, unsigned mark) {
  if (mark == 0 || mark > lane_count) {
    deliver(id);
    return;
  }
  struct lane *from = &lanes[mark - 1];
  struct packet *packet = malloc(sizeof *packet);
  double due_ms = now_ms() + from->min_ms + drand48() * (from->max_ms - from->min_ms);
  if (from->first != NULL && due_ms < from->last->due_ms) due_ms = from->last->due_ms;
  *packet = (struct packet){.id = id, .due_ms = due_ms};
  if (from->first == NULL) from->first = packet;
  else from->last->next = packet;
  from->last = packet;
}

static void take_packets(void) {
  static char buffer[1 << 16];
  ssize_t size = recv(kernel, buffer, sizeof buffer, 0);
  struct nlmsghdr *header = (struct nlmsghdr *)buffer;
  for (; size > 0 && NLMSG_OK(header, (size_t)size); header = NLMSG_NEXT(header, size)) {
    if (header->nlmsg_type != (NFNL_SUBSYS_QUEUE << 8 | NFQNL_MSG_PACKET)) continue;
    unsigned id = 0, mark = 0;
    char *end = (char *)header + header->nlmsg_len;
    char *cursor = (char *)NLMSG_DATA(header) + NLMSG_ALIGN(sizeof(struct nfgenmsg));
    while (cursor + NLA_HDRLEN <= end) {
      struct nlattr *attribute = (struct nlattr *)cursor;
      char *value = cursor + NLA_HDRLEN;
      int type = attribute->nla_type & NLA_TYPE_MASK;
      if (type == NFQA_PACKET_HDR) id = ((struct nfqnl_msg_packet_hdr *)value)->packet_id;
      if (type == NFQA_MARK) memcpy(&mark, value, sizeof mark);
      cursor += NLA_ALIGN(attribute->nla_len);
    }
    take(id, ntohl(mark));
  }
}

// Reads the new delays of all lanes. Returns false at end of input.
static int obey(void) {
  static char *line;
  static size_t room;
  if (getline(&line, &room, stdin) < 0) return 0;
  char *rest = line;
  for (struct lane *lane = lanes; lane < lanes + lane_count; lane++) {
    double min_ms = strtod(rest, &rest);
    double max_ms = strtod(rest, &rest);
    if (lane->min_ms != min_ms || lane->max_ms != max_ms) deliver_until(lane, 1e300);
    lane->min_ms = min_ms;
    lane->max_ms = max_ms;
  }
  return puts("") >= 0 && fflush(stdout) == 0;
}

int main(int argc, char **argv) {
  if (argc != 2) return 2;
  lane_count = atoi(argv[1]);
  lanes = calloc(lane_count, sizeof *lanes);
  if (!open_queue()) {
    fprintf(stderr, "late-packets: the kernel has no queue for packets\n");
    return 1;
  }
  // Unbuffered, so that no line waits in a buffer that poll cannot see.
  setvbuf(stdin, NULL, _IONBF, 0);
  puts("ready");
  fflush(stdout);
  struct pollfd inputs[] = {{.fd = kernel, .events = POLLIN}, {.fd = STDIN_FILENO, .events = POLLIN}};
  for (;;) {
    double time_ms = now_ms(), next_ms = time_ms + 1e3;
    for (struct lane *lane = lanes; lane < lanes + lane_count; lane++) {
      deliver_until(lane, time_ms);
      if (lane->first != NULL && lane->first->due_ms < next_ms) next_ms = lane->first->due_ms;
    }
    long wait_ns = (next_ms - time_ms) * 1e6;
    struct timespec wait = {.tv_sec = wait_ns / 1000000000, .tv_nsec = wait_ns % 1000000000};
    if (ppoll(inputs, 2, &wait, NULL) <= 0) continue;
    if (inputs[0].revents) take_packets();
    if (inputs[1].revents && !obey()) return 0;
  }
}
