/* A preloaded library that adapts processes to the released fixtures. It adds FIXTURE_CLOCK_OFFSET
 * seconds to the wall clock, and replaces the port of the stored node addresses (127.66.x.x:7800)
 * with FIXTURE_PORT. The stored addresses on 127.0.0.1 move to that port too, each on a host of its
 * own in 127.66.91.0/24. Monotonic clocks and all other addresses are unchanged. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define STORED_NETWORK 0x7f42 /* 127.66 */
#define STORED_PORT 7800
#define LOCAL_HOSTS 0x7f425b01 /* 127.66.91.1 */

/* The external services of the clusters, and the node, web app and chat of the served site. */
static const int STORED_LOCAL_PORTS[] = {9, 7400, 8400, 8401};

static long long offset_s;
static int port;
static int (*libc_clock_gettime)(clockid_t, struct timespec *);

static long long read_setting(const char *name, long long fallback) {
    const char *value = getenv(name);
    return value ? atoll(value) : fallback;
}

__attribute__((constructor)) static void initialise(void) {
    offset_s = read_setting("FIXTURE_CLOCK_OFFSET", 0);
    port = read_setting("FIXTURE_PORT", STORED_PORT);
    libc_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    /* The C library avoids a system call, but other constructors may run before `initialise`. */
    int result = libc_clock_gettime ? libc_clock_gettime(clock, time)
                                    : syscall(SYS_clock_gettime, clock, time);
    if (result == 0 && clock == CLOCK_REALTIME)
        time->tv_sec += offset_s;
    return result;
}

static int call_with_mapped_port(long call, int socket, const struct sockaddr *address, socklen_t length) {
    if (length == sizeof(struct sockaddr_in) && address->sa_family == AF_INET) {
        struct sockaddr_in mapped = *(const struct sockaddr_in *)address;
        for (size_t i = 0; i < sizeof STORED_LOCAL_PORTS / sizeof *STORED_LOCAL_PORTS; i++) {
            if (ntohl(mapped.sin_addr.s_addr) == INADDR_LOOPBACK && ntohs(mapped.sin_port) == STORED_LOCAL_PORTS[i]) {
                mapped.sin_addr.s_addr = htonl(LOCAL_HOSTS + i);
                mapped.sin_port = htons(STORED_PORT);
            }
        }
        if (ntohl(mapped.sin_addr.s_addr) >> 16 == STORED_NETWORK && ntohs(mapped.sin_port) == STORED_PORT) {
            mapped.sin_port = htons(port);
            return syscall(call, socket, &mapped, length);
        }
    }
    return syscall(call, socket, address, length);
}

int bind(int socket, const struct sockaddr *address, socklen_t length) {
    return call_with_mapped_port(SYS_bind, socket, address, length);
}

int connect(int socket, const struct sockaddr *address, socklen_t length) {
    return call_with_mapped_port(SYS_connect, socket, address, length);
}
