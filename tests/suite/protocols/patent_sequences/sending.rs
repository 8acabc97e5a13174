//! Variants of the patent's embodiments 2 and 3: when a server is to send a document, its line is
//! busy or its modem has failed. This server, the requester, asks its peers, and one of
//! them, the helper, sends the document instead.
//!
//! Most variants model a busy line as a line fault. In embodiment 2, the faults `telephone14` and
//! `telephone16` take out the lines of servers 14 and 16. In embodiment 3, `unit14` and `unit16`
//! fail their modems. Setting a fault's `part` moves it to another server.

use super::golden::sequences;

sequences! {
    server_14_sends_for_15_whose_line_is_busy {
        scenario: "embodiment-2", change: "server15-asks",
        set: ["pc52.server=server15", "telephone14.part=server15.line"],
        detects: [NotEncodedFirst, HelpsWithoutLine],
    }
    server_14_sends_for_16_across_the_bridge {
        scenario: "embodiment-2", change: "server16-asks",
        set: ["pc52.server=server16", "pc52.lan=lan12", "telephone14.part=server15.line"],
        detects: [NotEncodedFirst, HelpsWithoutLine],
    }
    server_16_sends_when_the_line_of_15_is_busy {
        scenario: "embodiment-2", change: "server15-busy",
        set: ["telephone16.part=server15.line"],
        detects: [HelpsWithoutLine, EveryAnswerPositive],
    }
    fourth_server_sends_when_all_other_lines_are_busy {
        scenario: "embodiment-2", change: "fourth-server", set: [],
        append: "[servers.server17]\nlan = \"lan12\"
            [[faults]]\npart = \"server15.line\"\nat = \"0 s\"",
        detects: [HelpsWithoutLine, FirstAnswerConcludes],
    }
    /// The encoded document waits on server 14 and is sent as soon as the line is free.
    server_14_waits_for_its_line_when_all_are_busy {
        scenario: "embodiment-2", change: "nobody-free",
        set: ["telephone14.repair-after=4 min"],
        append: "[[faults]]\npart = \"server15.line\"\nat = \"0 s\"",
        detects: [WaitingJobGetsNoLine, HelpsWithoutLine],
    }
    /// The line is busy with a real call instead of a fault: the first document is being sent when
    /// the second arrives.
    server_15_sends_while_14_sends_another_document {
        scenario: "embodiment-2", change: "real-call",
        set: ["telephone14.at=9 min", "sent.at=[\"10 s\", \"1 min\"]", "fax57.lines=2"],
        detects: [NotEncodedFirst, HelpsWithoutLine],
    }
    /// Servers 14 and 16 both accept the offer of server 15, which has one line. Server 15 sends
    /// the documents one after the other, without asking its peers about either.
    two_requesters_share_one_helper {
        scenario: "embodiment-2", change: "two-askers",
        set: ["sent.from=[\"pc52\"]"],
        append: "[clients.pc53]\nlan = \"lan12\"\nserver = \"server16\"
            [[traffic]]\nname = \"sent53\"\nfrom = \"pc53\"\nto = \"fax57\"\ndocuments = \"letter\"
            at = \"10 s\"",
        detects: [HelperAsksItsPeers, WaitingJobGetsNoLine],
    }
    server_14_sends_for_15_whose_modem_has_failed {
        scenario: "embodiment-3", change: "server15-asks",
        set: ["pc52.server=server15", "unit14.part=server15.modem"],
        detects: [NotEncodedFirst, HelpsWithoutModem],
    }
    server_14_sends_for_16_whose_modem_has_failed {
        scenario: "embodiment-3", change: "server16-asks",
        set: ["pc52.server=server16", "pc52.lan=lan12", "unit14.part=server15.modem"],
        detects: [NotEncodedFirst, HelpsWithoutModem],
    }
    server_16_sends_when_the_modem_of_15_has_failed {
        scenario: "embodiment-3", change: "server15-failed",
        set: ["unit16.part=server15.modem"],
        detects: [HelpsWithoutModem, EveryAnswerPositive],
    }
    fourth_server_sends_when_all_other_modems_have_failed {
        scenario: "embodiment-3", change: "fourth-server", set: [],
        append: "[servers.server17]\nlan = \"lan12\"
            [[faults]]\npart = \"server15.modem\"\nat = \"0 s\"",
        detects: [HelpsWithoutModem, FirstAnswerConcludes],
    }
    server_14_waits_for_repair_when_all_modems_have_failed {
        scenario: "embodiment-3", change: "nobody-free",
        set: ["unit14.repair-after=4 min"],
        append: "[[faults]]\npart = \"server15.modem\"\nat = \"0 s\"",
        detects: [WaitingJobGetsNoLine, HelpsWithoutModem],
    }
    /// The document is already encoded, so it goes to the helper immediately.
    server_15_resends_after_modem_of_14_fails_mid_call {
        scenario: "embodiment-3", change: "in-a-call",
        set: ["unit14.at=1 min"],
        detects: [ModemFailureReported, HelpsWithoutModem],
    }
}
