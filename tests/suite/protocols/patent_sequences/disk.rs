//! Variants of the patent's embodiments 1 and 4: a server's disk fills up while it is receiving a
//! document, and it hands the document over to a peer (the helper). In embodiment 1 the document
//! goes over the LAN. In embodiment 4 the LAN is congested, so the server first sends the helper a
//! line request, which asks it to take the document over the PSTN.
//!
//! In both scenarios, server 14 receives the document and server 16's disk is already full. Setting
//! a server's `low-water` mark to 20 MiB, the default disk size, makes its disk count as full.

use super::golden::sequences;

sequences! {
    server_15_short_of_disk_hands_over_to_14 {
        scenario: "embodiment-1", change: "server15-asks",
        set: ["pc52.server=server15", "server15.disk=64 KiB", "server15.low-water=32 KiB",
            "server14.disk=20 MiB"],
        detects: [PeersNotifiedInReverse, NoReceptionComplete, ForwardedRequestIgnored],
    }
    server_16_short_of_disk_hands_over_across_the_bridge {
        scenario: "embodiment-1", change: "server16-asks",
        set: ["pc52.server=server16", "pc52.lan=lan12", "server16.disk=64 KiB",
            "server15.low-water=20 MiB", "server14.disk=20 MiB"],
        detects: [PeersNotifiedInReverse, NoReceptionComplete, ForwardedRequestIgnored],
    }
    server_16_takes_the_document_when_15_is_full {
        scenario: "embodiment-1", change: "server15-full",
        set: ["server15.low-water=20 MiB", "server16.disk=20 MiB"],
        detects: [EveryAnswerPositive, NoReceptionComplete],
    }
    fourth_server_takes_the_document_when_other_peers_are_full {
        scenario: "embodiment-1", change: "fourth-server",
        set: ["server15.low-water=20 MiB"],
        append: "[servers.server17]\nlan = \"lan12\"",
        detects: [EveryAnswerPositive, FirstAnswerConcludes],
    }
    /// The server asks its peers again for every incoming page. At the first page that does not
    /// fit, the caller is kept waiting until it gives up. It then retries once.
    caller_is_stalled_when_all_servers_are_full {
        scenario: "embodiment-1", change: "nobody-free",
        set: ["server15.low-water=20 MiB", "received.redials=1"],
        detects: [EveryAnswerPositive, DiskAskedForOnce],
    }
    /// The handover starts after two of the twelve pages. The helper confirms reception (**d**)
    /// only after the other ten.
    remaining_pages_are_relayed_to_the_helper {
        scenario: "embodiment-1", change: "long-document",
        set: [r#"documents.letter.pages=["itu1","itu1","itu1","itu1","itu1","itu1","itu1","itu1",
            "itu1","itu1","itu1","itu1"]"#],
        detects: [WaitingPageNotRelayed, NoReceptionComplete, NoTransferComplete],
    }
    server_15_hands_over_to_14_via_the_pstn {
        scenario: "embodiment-4", change: "server15-asks",
        set: ["pc52.server=server15", "server15.disk=128 KiB", "server15.low-water=96 KiB",
            "server14.disk=20 MiB"],
        detects: [ImageStaysOnLan, EverythingLeavesLan],
    }
    server_16_uses_the_pstn_when_its_lan_is_congested {
        scenario: "embodiment-4", change: "server16-asks",
        set: ["pc52.server=server16", "pc52.lan=lan12", "server16.disk=128 KiB",
            "server16.low-water=96 KiB",
            "server16.lines=2", "server15.low-water=20 MiB", "server14.disk=20 MiB",
            "lan11.other-traffic=[]", "lan12.other-traffic=[{ at = \"60 s\", load = 0.99 }]",
            "lan12.congested-after=0 s"],
        detects: [ImageStaysOnLan, EverythingLeavesLan],
    }
    server_16_gets_the_line_request_when_15_is_full {
        scenario: "embodiment-4", change: "server15-full",
        set: ["server15.low-water=20 MiB", "server16.disk=20 MiB", "server16.lines=2"],
        detects: [EveryAnswerPositive, ImageStaysOnLan],
    }
    fourth_server_gets_the_line_request_when_others_are_full {
        scenario: "embodiment-4", change: "fourth-server",
        set: ["server15.low-water=20 MiB"],
        append: "[servers.server17]\nlan = \"lan12\"",
        detects: [EveryAnswerPositive, ImageStaysOnLan],
    }
    no_line_is_requested_when_all_peers_are_full {
        scenario: "embodiment-4", change: "nobody-free",
        set: ["server15.low-water=20 MiB", "received.redials=0", "server14.disk=64 KiB",
            "server14.low-water=32 KiB"],
        detects: [EveryAnswerPositive, DiskAskedForOnce],
    }
    remaining_pages_are_relayed_over_the_pstn {
        scenario: "embodiment-4", change: "long-document",
        set: [r#"documents.letter.pages=["itu1","itu1","itu1","itu1","itu1","itu1","itu1","itu1",
            "itu1","itu1","itu1","itu1"]"#, "server14.disk=384 KiB",
            "server14.low-water=352 KiB"],
        detects: [ImageStaysOnLan, NoReceptionComplete],
    }
    /// Both of server 15's lines are busy when it is asked for one.
    the_next_helper_is_asked_when_the_first_refuses_the_line {
        scenario: "embodiment-4", change: "line-refused",
        set: ["server16.disk=20 MiB"],
        append: "[[faults]]\npart = \"server15.line\"\nat = [\"0 s\", \"1 s\"]",
        detects: [RefusalIgnored, NextHelperNotAsked],
    }
    the_lan_is_used_when_every_helper_refuses_the_line {
        scenario: "embodiment-4", change: "every-line-refused", set: [],
        append: "[[faults]]\npart = \"server15.modem\"\nat = \"0 s\"",
        detects: [HelpsWithoutModem, ImageStaysOnLan],
    }
    /// The incoming call occupies server 14's only line, so it cannot call the helper.
    the_lan_is_used_when_the_only_line_is_busy {
        scenario: "embodiment-4", change: "own-line-taken", set: ["server14.lines=1"],
        detects: [OwnLineNotDiagnosed],
    }
}
