// Skews the wall clock of an unmodified server in any language, whether or not it is statically linked.
//
//     skew-clock LAUNCHER_PID
//
// It affects the processes that the launcher starts from now on, and all their descendants. Monotonic clocks are
// unaffected. It prints an empty line when it is ready, and then responds to each line on standard input:
//
//     set OFFSET_NS DRIFT_PPM   replaces the skew, and prints an empty line
//     read                      prints the error that the server itself reads in nanoseconds, or an empty line if it is down
//
// Reading order: skew-stub.h, the code that runs in the server; skew-vdso.h, which puts it there; skew-tracer.h, which
// does that at each exec; and skew-probe.h, which reads the clock back.

#define _GNU_SOURCE
#include <err.h>

#if defined(__LP64__) && (defined(__x86_64__) || defined(__aarch64__))

#include <inttypes.h>

#include "skew-probe.h"

static void execute(const char *command) {
  struct skew skew = {.since_ns = now_ns(CLOCK_REALTIME)};
  if (sscanf(command, "set %" SCNd64 " %" SCNd64, &skew.offset_ns, &skew.drift_ppm) == 2) {
    set_skew(skew);
  } else if (strcmp(command, "read\n") == 0) {
    int64_t reading = read_server_clock();
    if (reading != NO_READING) printf("%" PRId64, reading);
  } else {
    errx(2, "Expected \"set OFFSET_NS DRIFT_PPM\" or \"read\", but found: %s", command);
  }
  puts("");
}

int main(int argc, char **argv) {
  if (argc != 2) errx(2, "Usage: skew-clock LAUNCHER_PID");
  build_patched_vdso();
  trace_launcher(atoi(argv[1]));
  // Unbuffered input leaves the next command in the pipe, where poll sees it.
  setvbuf(stdin, NULL, _IONBF, 0);
  setvbuf(stdout, NULL, _IOLBF, 0);
  puts("");
  for (;;) {
    struct pollfd inputs[] = {{.fd = notifications, .events = POLLIN}, {.fd = STDIN_FILENO, .events = POLLIN}};
    poll(inputs, 2, -1);
    int status;
    handle_events(0, &status);
    if (inputs[1].revents == 0) continue;
    char command[128];
    if (fgets(command, sizeof command, stdin) == NULL) return 0;
    execute(command);
  }
}

#else

int main(void) { errx(1, "Clock skew is supported only on x86-64 and arm64. Run without the clock fault."); }

#endif
