/* Preloaded into every process of the rig to make time pass faster. It replaces the clock and
 * timer functions that HylaFAX and iaxmodem use. Processor time is not sped up, so a fast run comes
 * out somewhat too long. */

#define _GNU_SOURCE
#include <dlfcn.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/select.h>
#include <sys/time.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

#define MICROS_PER_SECOND INT64_C(1000000)

/* Declares `original` as the C library's version of `function`. */
#define FIND_ORIGINAL(function)            \
    static __typeof__(function) *original; \
    if (!original)                         \
    original = dlsym(RTLD_NEXT, #function)

/* From the Unix time `epoch` on, the clock runs `speed` times as fast. */
static long long epoch;
static int speed = 1;

__attribute__((constructor)) static void read_settings(void)
{
    FILE *file = fopen("/run/rig/clock", "r");
    if (!file || fscanf(file, "%lld %d", &epoch, &speed) != 2)
        abort();
    fclose(file);
}

static int64_t to_micros(struct timeval span)
{
    return span.tv_sec * MICROS_PER_SECOND + span.tv_usec;
}

static struct timeval to_timeval(int64_t micros)
{
    return (struct timeval){micros / MICROS_PER_SECOND, micros % MICROS_PER_SECOND};
}

static struct timespec to_timespec(int64_t micros)
{
    return (struct timespec){micros / MICROS_PER_SECOND, micros % MICROS_PER_SECOND * 1000};
}

/* Rounds up, because a span of zero would cancel a timer. */
static int64_t shorten(int64_t span)
{
    return (span + speed - 1) / speed;
}

static struct timeval shorten_timeval(struct timeval span)
{
    return to_timeval(shorten(to_micros(span)));
}

static int64_t fast_micros(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    int64_t elapsed_nanos = (now.tv_sec - epoch) * MICROS_PER_SECOND * 1000 + now.tv_nsec;
    return epoch * MICROS_PER_SECOND + elapsed_nanos * speed / 1000;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone)
{
    (void)zone;
    *now = to_timeval(fast_micros());
    return 0;
}

time_t time(time_t *result)
{
    time_t now = fast_micros() / MICROS_PER_SECOND;
    if (result)
        *result = now;
    return now;
}

int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *timeout)
{
    FIND_ORIGINAL(select);
    if (!timeout)
        return original(count, reads, writes, errors, NULL);
    struct timeval remaining = shorten_timeval(*timeout);
    int ready = original(count, reads, writes, errors, &remaining);
    *timeout = to_timeval(to_micros(remaining) * speed);
    return ready;
}

int poll(struct pollfd *files, nfds_t count, int millis)
{
    FIND_ORIGINAL(poll);
    return original(files, count, millis > 0 ? (int)shorten(millis) : millis);
}

int usleep(useconds_t micros)
{
    FIND_ORIGINAL(usleep);
    return original(micros / speed);
}

unsigned sleep(unsigned seconds)
{
    struct timespec span = to_timespec(shorten(seconds * MICROS_PER_SECOND));
    nanosleep(&span, NULL);
    return 0;
}

int setitimer(__itimer_which_t which, const struct itimerval *timer, struct itimerval *previous)
{
    FIND_ORIGINAL(setitimer);
    struct itimerval fast = {shorten_timeval(timer->it_interval), shorten_timeval(timer->it_value)};
    return original(which, &fast, previous);
}

unsigned alarm(unsigned seconds)
{
    struct itimerval timer = {.it_value = {.tv_sec = seconds}};
    setitimer(ITIMER_REAL, &timer, NULL);
    return 0;
}

/* HylaFAX reads a modem's responses with VMIN = 127 and VTIME = 1: the kernel returns 0.1 s after
 * the last byte. That timer cannot be sped up, so `tcsetattr` disables it and `read` imitates it. */

/* 0.1 s, and the tick by which the kernel rounds it up. */
#define INTER_BYTE_MICROS 104000

static int timed_terminal = -1;
static size_t minimum_bytes;

int tcsetattr(int file, int when, const struct termios *requested)
{
    FIND_ORIGINAL(tcsetattr);
    struct termios settings = *requested;
    if (!(settings.c_lflag & ICANON) && settings.c_cc[VMIN] > 1 && settings.c_cc[VTIME]) {
        timed_terminal = file;
        minimum_bytes = settings.c_cc[VMIN];
        settings.c_cc[VMIN] = 1;
    } else if (file == timed_terminal && !settings.c_cc[VTIME]) {
        timed_terminal = -1;
    }
    return original(file, when, &settings);
}

ssize_t read(int file, void *buffer, size_t capacity)
{
    FIND_ORIGINAL(read);
    ssize_t first = original(file, buffer, capacity);
    if (file != timed_terminal || first <= 0 || !isatty(file))
        return first;
    size_t total = first;
    struct pollfd terminal = {.fd = file, .events = POLLIN};
    struct timespec timeout = to_timespec(shorten(INTER_BYTE_MICROS));
    while (total < minimum_bytes && total < capacity && ppoll(&terminal, 1, &timeout, NULL) > 0) {
        ssize_t more = original(file, (char *)buffer + total, capacity - total);
        if (more <= 0)
            break;
        total += more;
    }
    return total;
}
