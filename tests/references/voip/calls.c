/* Runs whole fax calls between two spandsp terminals over a lossy packet network, in one process
 * and faster than real time. Prints one CSV row per call.
 *
 *     gcc -O2 -Wall -o calls calls.c -lspandsp -ltiff -lm
 *     ./calls file=letter-3.tif path=g711 ecm=1 loss=0.01 calls=20
 *
 * The settings are listed in `read_settings`. The same settings give the same calls. */

#include <inttypes.h>
#include <math.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <tiffio.h>
#include <unistd.h>

#include <spandsp.h>

#define PACKET 160 /* samples in 20 ms, which is also one tick */
#define TICKS_PER_SECOND 50
#define AUDIO_RING 32768
#define PACKET_RING 1024
#define MAX_IFP 400
#define ROW_BYTES 216
#define MAX_ROWS 4096
#define MAX_PAGES 64

enum { SENDER, RECEIVER };
enum path { G711, T38, GATEWAY_OUT, GATEWAY_IN };
enum concealment { SILENCE, REPEAT, FILL_IN };

static struct {
    const char *file;
    enum path path;
    enum concealment concealment;
    int rate, ecm, redundancy, repeats, delay_ms, burst_ms, calls, seed, limit_s, verbose;
    double loss, noise_dbm0;
} settings;

static long tick;
static uint64_t random_state;

static double uniform(void)
{
    /* SplitMix64 */
    uint64_t mixed = random_state += 0x9e3779b97f4a7c15u;
    mixed = (mixed ^ mixed >> 30) * 0xbf58476d1ce4e5b9u;
    mixed = (mixed ^ mixed >> 27) * 0x94d049bb133111ebu;
    mixed ^= mixed >> 31;
    return (mixed >> 11) * 0x1p-53;
}

/* One direction of the network. Without bursts, each packet is lost independently. With them, the
 * network has outages of geometric length, and loses everything sent in those ticks. */
struct network {
    int side;
    bool is_down;
};

static void advance(struct network *network)
{
    if (!settings.burst_ms)
        return;
    double recovery = 20.0 / settings.burst_ms;
    double onset = recovery * settings.loss / (1 - settings.loss);
    network->is_down = network->is_down ? uniform() >= recovery : uniform() < onset;
}

static bool loses(const struct network *network)
{
    bool is_lost = settings.burst_ms ? network->is_down : uniform() < settings.loss;
    if (is_lost && settings.verbose)
        fprintf(stderr, "%8.2f %s loses a packet\n", (double)tick / TICKS_PER_SECOND,
                network->side == SENDER ? "sender  " : "receiver");
    return is_lost;
}

/* One direction of a G.711 stream with a fixed playout delay. */
struct audio_link {
    struct network network;
    int16_t ring[AUDIO_RING], last[PACKET];
    long delay;
    awgn_state_t *noise;
};

/* Replaces `audio` with what the far end hears in this tick. Returns false if it was lost. */
static bool carry_audio(struct audio_link *link, int16_t *audio, bool is_lossy)
{
    for (long i = 0, at = tick * PACKET; i < PACKET; i++, at++) {
        int sample = audio[i] + (link->noise ? awgn(link->noise) : 0);
        link->ring[(at + link->delay) % AUDIO_RING] = ulaw_to_linear(linear_to_ulaw(sample));
        audio[i] = link->ring[at % AUDIO_RING];
    }
    advance(&link->network);
    if (!is_lossy || !loses(&link->network)) {
        memcpy(link->last, audio, sizeof link->last);
        return true;
    }
    if (settings.concealment == REPEAT)
        memcpy(audio, link->last, sizeof link->last);
    else
        memset(audio, 0, sizeof link->last);
    return false;
}

/* One direction of T.38 over UDPTL. A datagram holds one new packet and the `redundancy` before it. */
struct t38_link {
    struct network network;
    t38_core_state_t *destination;
    struct {
        uint8_t bytes[MAX_IFP];
        int length;
        long arrival; /* of its own datagram; -1 if every copy of that was lost */
    } ring[PACKET_RING];
    long sent, examined, expected;
};

static int send_t38(t38_core_state_t *core, void *user, const uint8_t *bytes, int length, int copies)
{
    (void)core;
    struct t38_link *link = user;
    if (length > MAX_IFP)
        abort();
    /* spandsp asks for three copies of an indicator and of the last packet of a signal. */
    bool arrives = false;
    for (int copy = 0; copy < (settings.repeats ? copies : 1); copy++)
        arrives |= !loses(&link->network);
    long slot = link->sent++ % PACKET_RING;
    memcpy(link->ring[slot].bytes, bytes, length);
    link->ring[slot].length = length;
    link->ring[slot].arrival = arrives ? tick + settings.delay_ms / 20 : -1;
    return 0;
}

static void deliver_t38(struct t38_link *link)
{
    advance(&link->network);
    for (; link->examined < link->sent; link->examined++) {
        long arrival = link->ring[link->examined % PACKET_RING].arrival;
        if (arrival > tick)
            return;
        if (arrival < 0)
            continue;
        if (link->expected < link->examined - settings.redundancy)
            link->expected = link->examined - settings.redundancy;
        for (; link->expected <= link->examined; link->expected++) {
            long slot = link->expected % PACKET_RING;
            t38_core_rx_ifp_packet(link->destination, link->ring[slot].bytes, link->ring[slot].length,
                                   (uint16_t)link->expected);
        }
    }
}

/* A fax terminal with either a modem or a T.38 stack, and what it has seen of the call. */
struct terminal {
    fax_state_t *modem;
    t38_terminal_state_t *t38;
    t30_state_t *t30;
    long ended;
    int result;
};

static struct terminal terminals[2];
static struct tally {
    int trainings, ftt, ppr, ctc, eor, rtn, rtp, confirmed, bad_rows, frames, last_rate, page_bytes;
    bool is_trained, ends_page;
} tally;

static void on_frame(t30_state_t *t30, void *user, int is_received, const uint8_t *frame, int length)
{
    if (length < 3)
        return;
    const struct terminal *terminal = user;
    int type = frame[2] & 0xFE;
    bool is_image = type == T4_FCD || frame[2] == T4_RCP;
    if (settings.verbose && !is_image)
        fprintf(stderr, "%8.2f %s %s %s\n", (double)tick / TICKS_PER_SECOND,
                terminal == &terminals[SENDER] ? "sender  " : "receiver", is_received ? "gets " : "sends",
                t30_frametype(frame[2]));
    if (terminal != &terminals[SENDER])
        return;
    if (!is_received) {
        tally.trainings += type == (T30_DCS & 0xFE);
        tally.frames += frame[2] == T4_FCD;
        tally.ctc += type == T30_CTC;
        tally.eor += type == T30_EOR;
        if (type == T30_PPS)
            tally.ends_page = length > 3 && (frame[3] & 0xFE) != T30_NULL;
        if (type == T30_MPS || type == T30_EOP)
            tally.ends_page = true;
        return;
    }
    tally.ftt += type == T30_FTT;
    tally.ppr += type == T30_PPR;
    if (type == T30_CFR) {
        t30_stats_t stats;
        t30_get_transfer_statistics(t30, &stats);
        tally.is_trained = true;
        tally.last_rate = stats.bit_rate;
    }
    if (tally.ends_page && (type == T30_MCF || type == T30_RTP || type == T30_RTN)) {
        t30_stats_t stats;
        t30_get_transfer_statistics(t30, &stats);
        tally.page_bytes = stats.image_size;
        tally.rtn += type == T30_RTN;
        tally.rtp += type == T30_RTP;
        tally.confirmed += type != T30_RTN;
        tally.ends_page = false;
    }
}

static int on_page(t30_state_t *t30, void *user, int result)
{
    (void)t30, (void)user, (void)result;
    t30_stats_t stats;
    t30_get_transfer_statistics(terminals[RECEIVER].t30, &stats);
    tally.bad_rows += stats.bad_rows;
    return T30_ERR_OK;
}

static void on_end(t30_state_t *t30, void *user, int result)
{
    (void)t30;
    struct terminal *terminal = user;
    if (!terminal->ended) {
        terminal->ended = tick;
        terminal->result = result;
    }
}

static int modems(void)
{
    return T30_SUPPORT_V27TER | T30_SUPPORT_V29 | (settings.rate == 14400 ? T30_SUPPORT_V17 : 0);
}

static void open_terminal(int side, struct t38_link *link)
{
    struct terminal *terminal = &terminals[side];
    *terminal = (struct terminal){0};
    if (link) {
        terminal->t38 = t38_terminal_init(NULL, side == SENDER, send_t38, link);
        terminal->t30 = t38_terminal_get_t30_state(terminal->t38);
    } else {
        terminal->modem = fax_init(NULL, side == SENDER);
        fax_set_transmit_on_idle(terminal->modem, true);
        terminal->t30 = fax_get_t30_state(terminal->modem);
    }
    t30_state_t *t30 = terminal->t30;
    t30_set_tx_ident(t30, side == SENDER ? "5550100" : "5550101");
    t30_set_supported_modems(t30, modems());
    t30_set_ecm_capability(t30, settings.ecm);
    t30_set_supported_compressions(t30, T30_SUPPORT_T4_1D_COMPRESSION | T30_SUPPORT_T4_2D_COMPRESSION |
                                            (settings.ecm ? T30_SUPPORT_T6_COMPRESSION : 0));
    t30_set_real_time_frame_handler(t30, on_frame, terminal);
    t30_set_phase_e_handler(t30, on_end, terminal);
}

struct page {
    uint32_t rows;
    uint8_t pixels[MAX_ROWS * ROW_BYTES];
};

/* Reads the current page of `tiff`. A page that is too long keeps its row count but no pixels. */
static void read_page(TIFF *tiff, struct page *page)
{
    page->rows = 0;
    TIFFGetField(tiff, TIFFTAG_IMAGELENGTH, &page->rows);
    if (page->rows <= MAX_ROWS && TIFFScanlineSize(tiff) == ROW_BYTES)
        for (uint32_t row = 0; row < page->rows; row++)
            TIFFReadScanline(tiff, page->pixels + row * ROW_BYTES, row, 0);
}

static struct page *originals;
static int page_count;

static bool is_original(const struct page *page)
{
    for (int i = 0; i < page_count; i++)
        if (page->rows == originals[i].rows &&
            !memcmp(page->pixels, originals[i].pixels, page->rows * ROW_BYTES))
            return true;
    return false;
}

/* Counts the stored pages, those identical to an original, and those under 90 % of its length. */
static void inspect(const char *path, int *stored, int *intact, int *cut_short)
{
    static struct page page;
    *stored = *intact = *cut_short = 0;
    TIFF *tiff = TIFFOpen(path, "r");
    if (!tiff)
        return;
    do {
        read_page(tiff, &page);
        ++*stored;
        *intact += is_original(&page);
        *cut_short += page.rows < 0.9 * originals[0].rows;
    } while (TIFFReadDirectory(tiff));
    TIFFClose(tiff);
}

static void hear(fax_state_t *modem, int16_t *audio, bool has_arrived)
{
    if (!has_arrived && settings.concealment == FILL_IN)
        fax_rx_fillin(modem, PACKET);
    else
        fax_rx(modem, audio, PACKET);
}

static void run_call(int index, const char *received)
{
    /* Links are indexed by the side whose signal they carry. */
    static struct audio_link audio_links[2];
    static struct t38_link t38_links[2];
    memset(audio_links, 0, sizeof audio_links);
    memset(t38_links, 0, sizeof t38_links);
    tally = (struct tally){0};
    random_state = (uint64_t)settings.seed << 32 | index;
    tick = 0;

    enum path path = settings.path;
    bool has_t38[2] = {path == T38 || path == GATEWAY_OUT, path == T38 || path == GATEWAY_IN};
    int modem_side = has_t38[SENDER] ? RECEIVER : SENDER;
    t38_gateway_state_t *gateway = NULL;
    if (has_t38[SENDER] != has_t38[RECEIVER]) {
        gateway = t38_gateway_init(NULL, send_t38, &t38_links[modem_side]);
        t38_gateway_set_transmit_on_idle(gateway, true);
        t38_gateway_set_supported_modems(gateway, modems());
        t38_gateway_set_ecm_capability(gateway, true);
        t38_links[!modem_side].destination = t38_gateway_get_t38_core_state(gateway);
    }
    for (int side = SENDER; side <= RECEIVER; side++) {
        audio_links[side].network.side = t38_links[side].network.side = side;
        open_terminal(side, has_t38[side] ? &t38_links[side] : NULL);
        if (has_t38[side])
            t38_links[!side].destination = t38_terminal_get_t38_core_state(terminals[side].t38);
        /* The random part keeps signals from starting exactly on a packet boundary. */
        audio_links[side].delay = (path == G711 ? 8 * settings.delay_ms : 0) + uniform() * PACKET;
        if (settings.noise_dbm0 < 0)
            audio_links[side].noise = awgn_init_dbm0(NULL, uniform() * 1e6 + 1, settings.noise_dbm0);
    }
    t30_set_tx_file(terminals[SENDER].t30, settings.file, -1, -1);
    t30_set_rx_file(terminals[RECEIVER].t30, received, -1);
    t30_set_phase_d_handler(terminals[RECEIVER].t30, on_page, NULL);

    /* The first terminal to finish hangs up, and the other learns of it after the network's delay. */
    long limit = (long)settings.limit_s * TICKS_PER_SECOND, end = limit;
    for (tick = 1; tick < end; tick++) {
        int16_t audio[2][PACKET] = {{0}};
        for (int side = SENDER; side <= RECEIVER; side++) {
            if (has_t38[side])
                t38_terminal_send_timeout(terminals[side].t38, PACKET);
            else
                fax_tx(terminals[side].modem, audio[side], PACKET);
        }
        if (path == G711) {
            for (int side = SENDER; side <= RECEIVER; side++)
                hear(terminals[!side].modem, audio[side], carry_audio(&audio_links[side], audio[side], true));
        } else {
            if (gateway) {
                t38_gateway_tx(gateway, audio[!modem_side], PACKET);
                for (int side = SENDER; side <= RECEIVER; side++)
                    carry_audio(&audio_links[side], audio[side], false);
                t38_gateway_rx(gateway, audio[modem_side], PACKET);
                fax_rx(terminals[modem_side].modem, audio[!modem_side], PACKET);
            }
            deliver_t38(&t38_links[SENDER]);
            deliver_t38(&t38_links[RECEIVER]);
        }
        if (end == limit && (terminals[SENDER].ended || terminals[RECEIVER].ended))
            end = tick + 1 + settings.delay_ms / 20;
    }

    for (int side = SENDER; side <= RECEIVER; side++) {
        t30_terminate(terminals[side].t30);
        if (has_t38[side])
            t38_terminal_free(terminals[side].t38);
        else
            fax_free(terminals[side].modem);
        if (audio_links[side].noise)
            awgn_free(audio_links[side].noise);
    }
    if (gateway)
        t38_gateway_free(gateway);
    int stored, intact, cut_short;
    inspect(received, &stored, &intact, &cut_short);
    unlink(received);
    printf("%d,%.2f,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d\n", index,
           (double)terminals[SENDER].ended / TICKS_PER_SECOND, terminals[SENDER].result,
           terminals[RECEIVER].result, end == limit, tally.is_trained, tally.confirmed, stored, intact,
           cut_short, tally.bad_rows, tally.last_rate, tally.trainings, tally.ftt, tally.ppr, tally.ctc,
           tally.eor, tally.rtp, tally.rtn, tally.frames, tally.page_bytes);
}

static const char *text(char **arguments, const char *key, const char *otherwise)
{
    size_t length = strlen(key);
    for (; *arguments; arguments++)
        if (!strncmp(*arguments, key, length) && (*arguments)[length] == '=')
            return *arguments + length + 1;
    return otherwise;
}

static int choice(const char *value, const char *const *names)
{
    for (int i = 0; names[i]; i++)
        if (!strcmp(value, names[i]))
            return i;
    fprintf(stderr, "unknown value `%s`\n", value);
    exit(2);
}

static void read_settings(char **arguments)
{
    static const char *const paths[] = {"g711", "t38", "gateway-out", "gateway-in", NULL};
    static const char *const concealments[] = {"silence", "repeat", "fill-in", NULL};
    settings.file = text(arguments, "file", "");
    settings.path = choice(text(arguments, "path", "g711"), paths);
    settings.concealment = choice(text(arguments, "concealment", "silence"), concealments);
    settings.rate = atoi(text(arguments, "rate", "14400"));          /* or 9600, for V.29 */
    settings.ecm = atoi(text(arguments, "ecm", "1"));                /* MMR with it, MR without */
    settings.redundancy = atoi(text(arguments, "redundancy", "0"));
    settings.repeats = atoi(text(arguments, "repeats", "1"));        /* see send_t38 */
    settings.loss = atof(text(arguments, "loss", "0"));              /* a fraction, each way */
    settings.burst_ms = atoi(text(arguments, "burst_ms", "0"));      /* mean outage; 0 or over 20 */
    settings.delay_ms = atoi(text(arguments, "delay_ms", "40"));     /* one way, up to 4000 */
    settings.noise_dbm0 = atof(text(arguments, "noise_dbm0", "0"));  /* 0 for none */
    settings.limit_s = atoi(text(arguments, "limit_s", "1800"));
    settings.calls = atoi(text(arguments, "calls", "1"));
    settings.seed = atoi(text(arguments, "seed", "1"));
    settings.verbose = atoi(text(arguments, "verbose", "0"));        /* T.30 frames on stderr */
}

int main(int count, char **arguments)
{
    (void)count;
    read_settings(arguments + 1);
    TIFF *tiff = TIFFOpen(settings.file, "r");
    if (!tiff)
        return 2;
    originals = calloc(MAX_PAGES, sizeof *originals);
    do
        read_page(tiff, &originals[page_count++]);
    while (page_count < MAX_PAGES && TIFFReadDirectory(tiff));
    TIFFClose(tiff);
    TIFFSetErrorHandler(NULL);
    TIFFSetWarningHandler(NULL);

    char received[64];
    snprintf(received, sizeof received, "received-%d.tif", (int)getpid());
    puts("call,seconds,sender_result,receiver_result,hit_limit,trained,confirmed,stored,intact,"
         "cut_short,bad_rows,final_rate,trainings,ftt,ppr,ctc,eor,rtp,rtn,ecm_frames,page_bytes");
    for (int index = 0; index < settings.calls; index++)
        run_call(index, received);
    return 0;
}
