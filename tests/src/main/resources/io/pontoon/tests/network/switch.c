// switch HOSTS: creates a network namespace for each host, and forwards IP packets between them.
//
// It prints a line with the descriptors of the namespaces, which /proc/PID/fd shows. Then each line
// "FROM TO DELAY_MICROS LOSS_PER_MILLION PACKET_MAX MEGABITS" on its input sets one direction of a
// link, and is answered with a newline. The switch exits at the end of its input.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum {
  HOSTS_MAX = 16,
  VIRTIO_HEADER = 10,
  MILLION = 1000000,
  SECOND = 1000000000,
  // A link with a rate drops what it could not send within this time, as a router's buffer does.
  BUFFER_NANOS = 50 * MILLION,
  QUEUE_BYTES_MAX = 64 << 20,
  READS_PER_TURN = 64,
};

struct packet { struct packet *next; int64_t due; int size; uint8_t bytes[]; };

struct link {
  int delay_micros, loss, packet_max, megabits;
  struct packet *first, *last;
  int64_t free_at, queued_bytes;
};

static struct link links[HOSTS_MAX + 1][HOSTS_MAX + 1];
static struct pollfd inputs[HOSTS_MAX + 1]; // The first is the standard input.
static int hosts;

static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * (int64_t)SECOND + time.tv_nsec;
}

static int checked(int result, const char *call) {
  if (result < 0) {
    perror(call);
    exit(1);
  }
  return result;
}

// Segmentation offload saves most of the processor time. It is off while a link of the host loses,
// limits or paces packets, because each of those needs packets of their real size.
static void choose_offload(int host) {
  int offload = TUN_F_CSUM | TUN_F_TSO4 | TUN_F_TSO6;
  for (int to = 1; to <= hosts; to++) {
    struct link *link = &links[host][to];
    if ((link->loss > 0 && link->loss < MILLION) || link->packet_max || link->megabits) offload = 0;
  }
  checked(ioctl(inputs[host].fd, TUNSETOFFLOAD, offload), "offload");
}

static int create_host(int host) {
  checked(unshare(CLONE_NEWNET), "unshare");
  struct ifreq request = {.ifr_name = "eth0", .ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
  int tun = checked(open("/dev/net/tun", O_RDWR | O_NONBLOCK), "/dev/net/tun");
  checked(ioctl(tun, TUNSETIFF, &request), "tun");
  inputs[host] = (struct pollfd){tun, POLLIN};
  choose_offload(host);
  return checked(open("/proc/self/ns/net", O_RDONLY), "namespace");
}

static void read_command(void) {
  char line[200];
  int from, to;
  struct link given;
  if (!fgets(line, sizeof line, stdin)) exit(0);
  if (sscanf(line, "%d %d %d %d %d %d", &from, &to, &given.delay_micros, &given.loss, &given.packet_max, &given.megabits) != 6
      || from < 1 || from > hosts || to < 1 || to > hosts) {
    fprintf(stderr, "not a link: %s", line);
    exit(1);
  }
  struct link *link = &links[from][to];
  link->delay_micros = given.delay_micros;
  link->loss = given.loss;
  link->packet_max = given.packet_max;
  link->megabits = given.megabits;
  choose_offload(from);
  puts("");
}

// The last byte of an address is the number of its host.
static void enqueue(int from, const uint8_t *bytes, int size) {
  const uint8_t *ip = bytes + VIRTIO_HEADER;
  int is_ipv4 = ip[0] >> 4 == 4;
  int to = ip[is_ipv4 ? 19 : 39];
  if (to < 1 || to > hosts || (!is_ipv4 && ip[24] == 0xff)) return;

  struct link *link = &links[from][to];
  if (random() % MILLION < link->loss || link->queued_bytes > QUEUE_BYTES_MAX) return;
  if (link->packet_max && size - VIRTIO_HEADER > link->packet_max) return;
  int64_t sent = now();
  if (link->megabits) {
    if (link->free_at - sent > BUFFER_NANOS) return;
    sent = link->free_at = (link->free_at > sent ? link->free_at : sent) + size * 8000LL / link->megabits;
  }

  struct packet *packet = malloc(sizeof *packet + size);
  if (!packet) return;
  *packet = (struct packet){.due = sent + link->delay_micros * 1000LL, .size = size};
  memcpy(packet->bytes, bytes, size);
  if (link->first) link->last->next = packet; else link->first = packet;
  link->last = packet;
  link->queued_bytes += size;
}

// Delivers the packets that are due, and returns when the next one is.
static int64_t deliver(void) {
  int64_t time = now(), next = time + SECOND;
  for (int from = 1; from <= hosts; from++) {
    for (int to = 1; to <= hosts; to++) {
      struct link *link = &links[from][to];
      struct packet *packet;
      while ((packet = link->first) && packet->due <= time) {
        // A packet that the host does not take is lost, as on a real network.
        (void)!write(inputs[to].fd, packet->bytes, packet->size);
        link->first = packet->next;
        link->queued_bytes -= packet->size;
        free(packet);
      }
      if (packet && packet->due < next) next = packet->due;
    }
  }
  return next;
}

int main(int count, char **arguments) {
  hosts = count == 2 ? atoi(arguments[1]) : 0;
  if (hosts < 1 || hosts > HOSTS_MAX) {
    fprintf(stderr, "the number of hosts must be from 1 to %d\n", HOSTS_MAX);
    return 1;
  }
  setlinebuf(stdout);
  prctl(PR_SET_TIMERSLACK, 1000);
  inputs[0] = (struct pollfd){STDIN_FILENO, POLLIN};
  for (int host = 1; host <= hosts; host++) printf("%d ", create_host(host));
  puts("");

  static uint8_t bytes[70000];
  for (;;) {
    int64_t wait = deliver() - now();
    if (wait < 0) wait = 0;
    ppoll(inputs, hosts + 1, &(struct timespec){wait / SECOND, wait % SECOND}, NULL);
    if (inputs[0].revents) read_command();
    for (int host = 1; host <= hosts; host++) {
      for (int reads = 0; inputs[host].revents & POLLIN && reads < READS_PER_TURN; reads++) {
        int size = read(inputs[host].fd, bytes, sizeof bytes);
        if (size < VIRTIO_HEADER + 20) break;
        enqueue(host, bytes, size);
      }
    }
  }
}
