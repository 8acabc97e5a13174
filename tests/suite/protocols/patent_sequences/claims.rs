//! Variants of the scenarios for the patent's embodiment 5 and claims 4 and 5:
//!
//! - In embodiment 5, server 14 has three shortages in turn: a full disk, a busy line and a failed
//!   modem.
//! - In claim 4, two servers help each other: server 15 stores a fax for server 14, while server 14
//!   sends one for server 15.
//! - In claim 5, the LAN is congested from the start, so the servers talk over the PSTN.
//!
//! Setting a server's `low-water` mark to 20 MiB, the default disk size, makes its disk count as
//! full. The faults named `telephone14` and `telephone15` make a line busy, and `unit14` fails a
//! modem. Setting a fault's `part` moves it to another server.

use super::golden::sequences;

sequences! {
    server_15_has_all_three_shortages {
        scenario: "embodiment-5", change: "server15-asks",
        set: ["pc52.server=server15", "server15.disk=1328 KiB", "server15.low-water=1296 KiB",
            "server14.disk=20 MiB", "telephone14.part=server15.line",
            "unit14.part=server15.modem"],
        detects: [LastOfferTaken, NotEncodedFirst],
    }
    server_16_has_all_three_shortages {
        scenario: "embodiment-5", change: "server16-asks",
        set: ["pc52.server=server16", "pc52.lan=lan12", "server16.disk=1328 KiB",
            "server16.low-water=1296 KiB", "server14.disk=20 MiB",
            "telephone14.part=server16.line", "unit14.part=server16.modem"],
        detects: [LastOfferTaken, NotEncodedFirst],
    }
    /// Server 15 has no disk space. Later its modem fails, so it also answers that its line is
    /// unusable (message **i**).
    server_16_covers_all_shortages_when_15_cannot {
        scenario: "embodiment-5", change: "server15-unusable",
        set: ["server15.low-water=20 MiB"],
        append: "[[faults]]\npart = \"server15.modem\"\nat = \"8 min\"",
        detects: [EveryAnswerPositive, HelpsWithoutModem],
    }
    fourth_server_covers_all_shortages {
        scenario: "embodiment-5", change: "fourth-server",
        set: ["server15.low-water=20 MiB", "server16.low-water=20 MiB"],
        append: "[servers.server17]\nlan = \"lan12\"
            [[faults]]\npart = \"server15.modem\"\nat = \"8 min\"
            [[faults]]\npart = \"server16.line\"\nat = \"8 min\"",
        detects: [EveryAnswerPositive, HelpsWithoutModem, HelpsWithoutLine],
    }
    /// The whole incoming document fits on server 14's own disk. The outgoing documents wait until
    /// its own line or modem is repaired.
    server_14_copes_alone_when_no_peer_can_help {
        scenario: "embodiment-5", change: "nobody-free",
        set: ["server15.low-water=20 MiB", "server16.low-water=20 MiB"],
        append: "[[faults]]\npart = \"server15.modem\"\nat = \"8 min\"
            [[faults]]\npart = \"server16.line\"\nat = \"8 min\"",
        detects: [WaitingJobGetsNoLine, DiskAskedForOnce],
    }
    all_three_diagnoses_with_longer_documents {
        scenario: "embodiment-5", change: "long-document",
        set: [r#"documents.letter.pages=["itu1","itu1","itu1","itu1","itu1","itu1","itu1","itu1",
            "itu1","itu1","itu1","itu1"]"#, "server14.disk=3200 KiB",
            "server14.low-water=3152 KiB"],
        detects: [LastOfferTaken, WaitingPageNotRelayed],
    }
    servers_14_and_15_swap_roles {
        scenario: "claim-4", change: "server15-asks",
        set: ["pc52.server=server15", "pc53.server=server14", "telephone15.part=server14.line",
            "server15.disk=256 KiB", "server15.low-water=144 KiB", "server15.lines=2",
            "server14.disk=20 MiB", "server14.lines=1"],
        detects: [LastOfferTaken, NotEncodedFirst],
    }
    servers_14_and_16_help_each_other_across_the_bridge {
        scenario: "claim-4", change: "server16-asks",
        set: ["pc53.server=server16", "pc53.lan=lan12", "telephone15.part=server16.line",
            "server15.low-water=20 MiB"],
        detects: [EveryAnswerPositive, NotEncodedFirst],
    }
    server_16_stores_for_14_when_15_is_full {
        scenario: "claim-4", change: "server15-full",
        set: ["server15.low-water=20 MiB"],
        detects: [EveryAnswerPositive, LastOfferTaken],
    }
    fourth_server_stores_for_14_when_other_peers_are_full {
        scenario: "claim-4", change: "fourth-server",
        set: ["server15.low-water=20 MiB", "server16.low-water=20 MiB"],
        append: "[servers.server17]\nlan = \"lan12\"",
        detects: [EveryAnswerPositive, LastOfferTaken],
    }
    /// Server 14's incoming document turns out to fit on its own disk. Server 15's outgoing
    /// document waits until its own line is free.
    both_cope_alone_when_no_peer_can_help {
        scenario: "claim-4", change: "nobody-free",
        set: ["server15.low-water=20 MiB", "server16.low-water=20 MiB", "server14.lines=1",
            "server14.disk=150 KiB", "telephone15.repair-after=5 min"],
        append: "[[faults]]\npart = \"server16.line\"\nat = \"0 s\"",
        detects: [WaitingJobGetsNoLine, DiskAskedForOnce, HelpsWithoutLine],
    }
    each_helps_the_other_with_a_longer_document {
        scenario: "claim-4", change: "long-document",
        set: ["received.documents=report"],
        append: "[documents.report]\npages = [\"itu1\", \"itu1\", \"itu1\", \"itu1\", \"itu1\", \
            \"itu1\", \"itu1\", \"itu1\", \"itu1\", \"itu1\", \"itu1\", \"itu1\"]",
        detects: [LastOfferTaken, WaitingPageNotRelayed],
    }
    /// Server 15's outgoing document waits for disk space at server 14. Meanwhile server 14 asks
    /// server 15 for disk space, and the answer overtakes the waiting document.
    control_messages_overtake_a_document_waiting_for_space {
        scenario: "claim-4", change: "document-waits",
        set: [r#"documents.letter.pages=["itu1","itu1","itu1","itu1","itu1","itu1","itu1","itu1",
            "itu1","itu1","itu1","itu1"]"#],
        detects: [LastOfferTaken],
    }
    server_15_sends_everything_over_the_pstn {
        scenario: "claim-5", change: "server15-asks",
        set: ["pc52.server=server15", "server15.lines=4", "server14.lines=2",
            "server15.disk=128 KiB", "server15.low-water=96 KiB", "server14.disk=20 MiB"],
        detects: [ControlStaysOnLan, ImageStaysOnLan],
    }
    server_16_sends_everything_over_the_pstn {
        scenario: "claim-5", change: "server16-asks",
        set: ["pc52.server=server16", "pc52.lan=lan12", "server16.lines=4", "server14.lines=2",
            "server16.disk=128 KiB", "server16.low-water=96 KiB", "server14.disk=20 MiB",
            "server15.low-water=20 MiB"],
        detects: [ControlStaysOnLan, ImageStaysOnLan],
    }
    everything_goes_to_16_when_15_is_full {
        scenario: "claim-5", change: "server15-full",
        set: ["server15.low-water=20 MiB", "server16.disk=20 MiB"],
        detects: [ControlStaysOnLan, EveryAnswerPositive],
    }
    everything_goes_to_fourth_server_when_other_peers_are_full {
        scenario: "claim-5", change: "fourth-server",
        set: ["server15.low-water=20 MiB"],
        append: "[servers.server17]\nlan = \"lan12\"\nlines = 2",
        detects: [ControlStaysOnLan, EveryAnswerPositive],
    }
    /// The document fits on server 14's own disk after all.
    server_14_keeps_the_document_when_all_peers_are_full {
        scenario: "claim-5", change: "nobody-free",
        set: ["server15.low-water=20 MiB"],
        detects: [ControlStaysOnLan, DiskAskedForOnce],
    }
    longer_document_and_its_messages_go_over_the_pstn {
        scenario: "claim-5", change: "long-document",
        set: [r#"documents.letter.pages=["itu1","itu1","itu1","itu1","itu1","itu1","itu1","itu1",
            "itu1","itu1","itu1","itu1"]"#, "server14.disk=384 KiB",
            "server14.low-water=352 KiB"],
        detects: [ControlStaysOnLan, ImageStaysOnLan],
    }
    /// The incoming call occupies server 14's only line, so it cannot reach its peers over the
    /// PSTN.
    lan_is_used_when_the_only_line_is_busy {
        scenario: "claim-5", change: "own-line-taken", set: ["server14.lines=1"],
        detects: [OwnLineNotDiagnosed],
    }
}
