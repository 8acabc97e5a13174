//! Tests of invalid scenarios and their error messages, and of the text encodings and CSV logs that
//! the loader accepts. Most messages are stored as snapshots.

use super::{FULL_SCENARIO, parse_text, with_placeholder, with_unix_wording};
use crate::base::ids::{ClientId, FacsimileId};
use crate::scenario::{
    Arrivals, Direction, LogRow, Overrides, Replay, Scenario, load, parse, template,
};

/// Edits that each make `FULL_SCENARIO` invalid: the original text and its replacement. Only the
/// first occurrence is replaced.
const INVALID_EDITS: &[(&str, &str)] = &[
    // Unknown keys and wrong types.
    ("seed = 42", "sede = 42"),
    ("lines = 4", "line = 4"),
    ("lines = 4", "colour = \"red\""),
    ("low-water", "low_water"),
    ("[settings.conventional]", "[settings.conventional]\nx = 1"),
    ("[settings.patent]", "[settings.patnt]"),
    ("load = 0.3", "lod = 0.3"),
    ("lines = 4", "lines = \"four\""),
    ("lines = 4", "lines = 4.5"),
    ("title = \"Everything at once\"", "title = 5"),
    ("ecm = true", "ecm = \"yes\""),
    ("lan = \"lan11\"\nlines", "lan = 11\nlines"),
    ("[bridges.bridge13]", "[[bridges]]"),
    ("[[faults]]\npart = \"server14.line\"", "[faults]\npart = \"server14.line\""),
    ("[lans.lan12]", "[lans]\nlan12 = 5"),
    ("joins = [\"lan11\", \"lan12\"]", "joins = \"lan11\""),
    // Quantities.
    ("length = \"2 d\"", "length = 30"),
    ("length = \"2 d\"", "length = 1.5"),
    ("length = \"2 d\"", "length = \"30\""),
    ("length = \"2 d\"", "length = \"30 moments\""),
    ("length = \"2 d\"", "length = \"30 KiB\""),
    ("length = \"2 d\"", "length = \"soon\""),
    ("length = \"2 d\"", "length = \"-5 s\""),
    ("length = \"2 d\"", "length = \"200000 d\""),
    ("length = \"2 d\"", "length = \"1000000000000 d\""),
    ("length = \"2 d\"", "length = \"0 s\""),
    ("length = \"2 d\"", "length = true"),
    ("answer-time = \"5 s\"", "answer-time = \"0.1 ns\""),
    ("rate = \"100 Mbit/s\"", "rate = \"0 bit/s\""),
    ("rate = \"100 Mbit/s\"", "rate = \"100 MBPS\""),
    ("rate = \"0.5 /min\"", "rate = 5"),
    ("rate = \"0.5 /min\"", "rate = \"5 per week\""),
    // Bounds.
    ("lines = 4", "lines = 0"),
    ("lines = 4", "lines = -4"),
    ("lines = 4", "lines = 100000"),
    ("lines = 4", "lines = 99999999999999999999999999"),
    ("seed = 42", "seed = -1"),
    ("efficiency = 0.9", "efficiency = 0"),
    ("efficiency = 0.9", "efficiency = 1.1"),
    ("efficiency = 0.9", "efficiency = nan"),
    ("efficiency = 0.9", "efficiency = inf"),
    ("load = 0.3", "load = 1"),
    ("busy = 0.1", "busy = -0.1"),
    ("misses = 5", "misses = 0"),
    ("copies = 2", "copies = 3"),
    ("heartbeat = \"2 s\"", "heartbeat = \"0 s\""),
    // Expectations.
    ("delivery_time.p95 < 2 min", "delivery_time.p59 < 2 min"),
    ("delivery_time.p95 < 2 min", "delivery_time.p95 < 2 MiB"),
    ("delivery_time.p95 < 2 min", "delivery_time.p95"),
    ("that = \"delivery_time.p95 < 2 min\"", "that = 120"),
    ("that = \"delivery_time.p95 < 2 min\"\n", ""),
    ("replications = 20", "replications = 0"),
    ("policy = [\"patent\", \"hardened\"]", "policy = [\"patnt\"]"),
    // Constraints between keys.
    ("ecm = true\ncoding", "ecm = false\ncoding"),
    ("low-water = \"512 KiB\"", "low-water = \"30 GiB\""),
    ("peers = [\"server15\"]", "peers = [\"server15\", \"server15\"]"),
    ("peers = [\"server15\"]", "peers = [\"server15\", \"server14\"]"),
    ("peers = [\"server15\"]", "peers = []"),
    ("proxy = \"server15\"", "proxy = \"server14\""),
    ("policy = \"patent\"", "policy = \"patent/nearst\""),
    ("policy = \"patent\"", "policy = \"conventional/random\""),
    ("probes = 4", "probes = 0"),
    ("clear-above = 0.1", "clear-above = 0.02"),
    ("clear-above = 0.1", "congested-below = 0.5"),
    ("warm-up = \"1 h\"", "warm-up = \"2 d\""),
    ("mh = \"20 kB\"", "mh = \"2 MB\""),
    ("at = \"Tue 08:00\", load = 0", "at = \"08:00\", load = 0"),
    // Choices.
    ("policy = \"patent\"", "policy = \"sed\""),
    ("policy = \"patent\"", "policy = \"round-robin\""),
    ("coding = \"MMR\"", "coding = \"mmr\""),
    ("modem = \"12000 V.17\"", "modem = \"14400 V.34\""),
    ("when-congested = \"image\"", "when-congested = \"images\""),
    ("resolution = \"fine\"", "resolution = \"finest\""),
    ("delivery = \"at-most-once\"", "delivery = \"exactly-once\""),
    // Missing keys.
    ("lan = \"lan11\"\nlines", "lines"),
    ("server = \"server14\"\nread", "read"),
    ("joins = [\"lan11\", \"lan12\"]", ""),
    ("raw = \"500 kB\"\n", ""),
    ("at = \"08:00\", rate = \"20 /h\"", "at = \"08:00\""),
    // Names.
    ("lan = \"lan11\"\nlines", "lan = \"lan1\"\nlines"),
    ("lan = \"lan11\"\nlines", "lan = \"elsewhere\"\nlines"),
    ("lan = \"lan11\"\nlines", "lan = \"server15\"\nlines"),
    ("server = \"server14\"\nread", "server = \"server16\"\nread"),
    ("server = [\"server15\", \"server14\"]", "server = []"),
    ("server = [\"server15\", \"server14\"]", "server = [\"server15\", \"server15\"]"),
    ("server = [\"server15\", \"server14\"]", "server = [\"server15\", \"ward\"]"),
    ("number = \"ward\"", "number = \"word\""),
    ("number = \"ward\"", "number = \"fax57\""),
    ("number = \"ward\"", "number = [\"ward\"]"),
    ("servers = [\"server14\", \"server15\"]", "servers = []"),
    ("servers = [\"server14\", \"server15\"]", "servers = [\"server14\", \"server14\"]"),
    ("servers = [\"server14\", \"server15\"]", "servers = [\"pc52\"]"),
    ("servers = [\"server14\", \"server15\"]", ""),
    ("[load-balancers.ward]\nservers = [\"server14\", \"server15\"]", "[load-balancers]\nward = 5"),
    ("channels = 30", ""),
    (
        "servers = [\"server14\"]",
        "servers = [\"server14\"]\nincoming-only = 20\noutgoing-only = 11",
    ),
    ("servers = [\"server14\"]", "when-full = \"never\""),
    ("servers = [\"server14\"]", "other-traffic = 4"),
    (
        "servers = [\"server14\"]",
        "other-traffic = [{ at = \"9:00\", load = \"1 erlang\" }, { at = \"Tue 9:00\", load = \"2 erlang\" }]",
    ),
    ("servers = [\"server14\"]", "servers = [\"server14\", \"server14\"]"),
    ("other-numbers = [\"server14\", \"ward\"]", "other-numbers = \"ward\""),
    ("other-numbers = [\"server14\", \"ward\"]", "other-numbers = [\"lan11\"]"),
    ("[clients.pc52]", "[clients.ward]"),
    ("[lans.lan12]", "[lans.server14]"),
    ("name = \"morning\"", "name = \"server14\""),
    ("name = \"morning\"", "name = \"incoming\""),
    ("[clients.pc52]", "[clients.lans]"),
    ("[clients.pc52]", "[clients.\"pc 52\"]"),
    ("[clients.pc52]", "[clients.52]"),
    ("[pages.form]", "[pages.itu3]"),
    ("pages = [\"form\"]", "pages = [\"from\"]"),
    ("pages = [\"form\"]", "pages = [\"itu9\"]"),
    ("pages = [\"form\"]", "pages = []"),
    ("joins = [\"lan11\", \"lan12\"]", "joins = [\"lan11\"]"),
    ("joins = [\"lan11\", \"lan12\"]", "joins = [\"lan11\", \"lan11\"]"),
    ("joins = [\"lan11\", \"lan12\"]", "joins = [\"lan11\", \"lan13\"]\n[lans.lan13]"),
    ("[bridges.bridge13]\njoins = [\"lan11\", \"lan12\"]", ""),
    // Traffic.
    ("rate = \"0.5 /min\"", ""),
    ("rate = \"0.5 /min\"", "rate = \"0.5 /min\"\nat = \"90 s\""),
    ("rate = \"0.5 /min\"", "rate = \"0.5 /min\"\nevery = \"day\""),
    ("from = \"pc52\"\nto = \"fax57\"", "from = \"pc52\"\nto = [\"pc53\", \"fax57\"]"),
    ("from = \"pc52\"\nto = \"fax57\"", "from = [\"pc52\", \"fax57\"]\nto = \"fax57\""),
    ("redials = 0", "redials = 0\nservice = \"broadcast\""),
    ("redials = 0", "redials = 0\nsend-at = \"22:00\""),
    ("priority = 7", "priority = 256"),
    ("send-at = \"22:00\"", "send-at = \"late\""),
    ("service = \"board\"", "service = \"bord\""),
    ("to = [\"pc52\", \"pc53\"]\nservice", "to = [\"pc52\", \"fax57\"]\nservice"),
    ("to = [\"pc52\", \"pc53\"]\nservice", "to = [\"pc52\", \"pc52\"]\nservice"),
    ("no-answer = 0.05", "no-answer = 0.95"),
    ("to = [\"pc52\", \"pc53\"]", "to = [\"pc52\", \"fax57\"]"),
    ("to = [\"pc52\", \"pc53\"]", "to = []"),
    ("from = \"pc52\"\nto", "from = \"lan12\"\nto"),
    ("{ letter = 0.7, paper = 0.3 }", "{ letter = 0, paper = 0.0 }"),
    ("{ letter = 0.7, paper = 0.3 }", "{ leter = 0.7, paper = 0.3 }"),
    ("{ letter = 0.7, paper = 0.3 }", "{ letter = -1, paper = 0.3 }"),
    ("{ letter = 0.7, paper = 0.3 }", "{ letter = \"7\" }"),
    ("{ letter = 0.7, paper = 0.3 }", "{}"),
    ("at = \"18:00\", rate", "at = \"07:00\", rate"),
    ("at = \"18:00\", rate", "at = \"Tue 18:00\", rate"),
    ("at = \"18:00\", rate", "at = \"18 h\", rate"),
    ("at = \"18:00\", rate", "at = 18:00, rate"),
    ("at = \"18:00\", rate", "at = \"25:00\", rate"),
    ("at = \"18:00\", rate", "at = \"Foo 18:00\", rate"),
    ("at = \"18:00\", rate", "at = 18, rate"),
    ("every = \"day\"", "every = \"month\""),
    ("at = [\"90 s\", \"Tue 09:00\"]", "at = [\"Tue 09:00\", \"90 s\"]"),
    ("at = [\"90 s\", \"Tue 09:00\"]", "at = \"40000 d\""),
    ("at = [\"90 s\", \"Tue 09:00\"]", "log = \"nowhere.csv\""),
    ("start = \"Mon 08:00\"", "start = \"08:00\""),
    ("start = \"Mon 08:00\"", "start = \"Montag 08:00\""),
    ("sources = 9\n", ""),
    ("think-time = { exponential = \"1 h\" }\n", ""),
    ("think-time = { exponential = \"1 h\" }", "think-time = \"0 s\""),
    ("sources = 9", "sources = 9\nbatch = 2"),
    ("sources = 9", "sources = 9\nservice = \"broadcast\""),
    ("sources = 9", "sources = 0"),
    ("interval = \"10 min\"", "interval = \"0 s\""),
    ("interval = \"10 min\"", "interval = \"10 min\"\nrate = \"1 /h\""),
    ("batch = 2", "batch = 0"),
    ("at-most = 3", "at-most = 0"),
    ("redial-chance = 0.5", "redial-chance = 2"),
    ("cv = 2 } }", "cv = 0.5 } }"),
    ("joins = [\"lan11\", \"lan12\"]", "joins = [\"lan11\", \"lan12\", \"lan9\"]"),
    ("waits-at = \"shortest-queue\"", "waits-at = \"nowhere\""),
    ("waiting-threshold = 2", "waiting-threshold = -1"),
    ("repair-crews = 3", "repair-crews = 0"),
    // Expectations of approximate equality (`~`), and the `[full]` table.
    ("replications = 10\n", ""),
    ("[\"blocked ~ 0.2\", \"morning.offered ~ 300\"]", "\"lost == 0\""),
    ("within = 0.02\nallowance = 0.01", "within = 0"),
    ("only-full = true", "only-full = 1"),
    ("morning.offered ~ 300", "TRAFFIC.offered ~ 300"),
    ("morning.offered ~ 300", "morning.offerd ~ 300"),
    ("length = \"20 d\"", "length = \"30 min\""),
    // Faults.
    ("server14.modem", "server14.unti"),
    ("server14.modem", "server14.colour"),
    ("server14.modem", "server41.modem"),
    ("server14.modem", "lan11.modem"),
    ("part = \"store.disk\"", "part = \"store.line\""),
    ("[queues.store]", "[queues.other]\n[queues.store]"),
    ("[queues.store]\nlan = \"lan12\"", "[queues.store]\nlan = \"lan13\""),
    ("part = \"lan12\"", "part = \"letter\""),
    ("part = \"lan12\"", "part = \"nothing\""),
    ("mean-time-to-failure = \"30 d\"", "mean-time-to-failure = \"30 d\"\nat = \"1 h\""),
    ("mean-time-to-failure = \"30 d\"", "mean-time-to-failure = \"30 d\"\nrepair-after = \"1 h\""),
    ("mean-time-to-failure = \"30 d\"", ""),
    ("part = \"lan12\"\nat = \"1 h\"", "part = \"lan12\""),
    ("part = \"lan12\"", "part = \"lan12\"\nbetween = [\"1 h\", \"2 h\"]"),
    ("between = [\"09:00\", \"3 h\"]", "between = [\"3 h\", \"09:00\"]"),
    ("between = [\"09:00\", \"3 h\"]", "between = [\"09:00\"]"),
    ("between = [\"09:00\", \"3 h\"]", "between = \"09:00\""),
    ("mean-time-to-repair", "between = [\"1 h\", \"2 h\"]\nmean-time-to-repair"),
    ("lines = 2", "lines = 0"),
    ("lines = 2", "lines = 5"),
    ("lines = 2", "slows-to = 0.5"),
    ("slows-to = 0.1", "slows-to = 0"),
    ("slows-to = 0.1", "slows-to = 1.5"),
    ("slows-to = 0.1", "lines = 2"),
    ("active = false", "active = \"no\""),
    // Drains.
    ("at = \"10:00\"\nfor", "for"),
    ("for = \"20 min\"", ""),
    ("for = \"20 min\"", "for = 20"),
    ("for = \"20 min\"", "for = \"0 s\""),
    ("server = \"server14\"\nat", "server = \"ward\"\nat"),
    ("name = \"holiday\"", "name = \"slow\""),
    // Distributions.
    ("{ geometric = 2.5 }", "2.5"),
    ("{ geometric = 2.5 }", "0"),
    ("{ geometric = 2.5 }", "\"5 min\""),
    ("{ geometric = 2.5 }", "{ geometric = 0.5 }"),
    ("{ geometric = 2.5 }", "{ uniform = [5, 1] }"),
    ("{ geometric = 2.5 }", "{ uniform = [1, 2, 3] }"),
    ("{ geometric = 2.5 }", "{ empirical = [] }"),
    ("{ geometric = 2.5 }", "{ empirical = [[1, 0.5, 3]] }"),
    ("{ geometric = 2.5 }", "{ exponential = inf }"),
    ("{ lognormal = { mean = \"5 min\", cv = 0.5 } }", "{ geometric = 3 }"),
    ("{ lognormal = { mean = \"5 min\", cv = 0.5 } }", "{ exponential = 5 }"),
    ("{ lognormal = { mean = \"5 min\", cv = 0.5 } }", "{ exponential = \"0 s\" }"),
    ("{ lognormal = { mean = \"5 min\", cv = 0.5 } }", "{ exponetial = \"5 s\" }"),
    ("{ lognormal = { mean = \"5 min\", cv = 0.5 } }", "{ lognormal = { mean = \"5 min\" } }"),
    (
        "{ lognormal = { mean = \"5 min\", cv = 0.5 } }",
        "{ lognormal = { mean = \"5 s\", cv = 0 } }",
    ),
    (
        "{ lognormal = { mean = \"5 min\", cv = 0.5 } }",
        "{ erlang = { mean = \"5 s\", stage = 2 } }",
    ),
    ("{ lognormal = { mean = \"5 min\", cv = 0.5 } }", "{ weibull = \"5 s\" }"),
    ("{ lognormal = { mean = \"5 min\", cv = 0.5 } }", "{}"),
    ("{ lognormal = { mean = \"5 min\", cv = 0.5 } }", "{ exponential = \"1 s\", mean = \"1 s\" }"),
    // TOML.
    ("lines = 4", "lines = 4\nlines = 5"),
    ("[clients.pc53]", "[clients.pc52]"),
    ("lines = 4", "lines = "),
    ("lines = 4", "lines : 4"),
    ("title = \"Everything at once\"", "title = \"Everything"),
    ("[clients.pc52]", "[clients.pc52"),
    // Disturbances: LAN messages that are lost, duplicated or delayed.
    ("from = [\"server14\", \"store\"]", "from = [\"server14\", \"fax57\"]"),
    ("from = [\"server14\", \"store\"]", "from = \"server41\""),
    ("effect = \"late\"", "effect = \"slow\""),
    ("messages = 3", "messages = 0"),
];

#[test]
fn invalid_scenarios_give_actionable_errors() {
    let mut messages = Vec::new();
    let mut accepted = Vec::new();
    for (original, replacement) in INVALID_EDITS {
        assert!(FULL_SCENARIO.contains(original), "nothing to replace: {original}");
        match parse_text(&FULL_SCENARIO.replacen(original, replacement, 1)) {
            Ok(_) => accepted.push(replacement),
            Err(error) => messages.push(with_unix_wording(&error.to_string())),
        }
    }
    assert!(accepted.is_empty(), "these should have been refused: {accepted:#?}");
    assert!(messages.iter().all(|error| error.starts_with("office.toml:")));
    insta::assert_snapshot!(messages.join("\n\n"));
}

#[test]
fn scenario_without_servers_is_rejected() {
    let error_for = |text| parse_text(text).unwrap_err().to_string();
    assert_eq!(
        error_for("length = \"1 h\"\n"),
        "office.toml:1:1: the scenario has no server; add a table [servers.NAME]\n\
         1 | length = \"1 h\"\n  | ^"
    );
    for empty in ["", "\n", "# nothing\n"] {
        assert_eq!(
            error_for(empty),
            "office.toml:1:1: the scenario is empty; `faxsim new` creates a starter scenario"
        );
    }
}

/// Returns the error from loading a file called `name`. Without `content`, the file is not created.
fn error_for_file(name: &str, content: Option<&[u8]>) -> String {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join(name);
    if let Some(content) = content {
        std::fs::write(&path, content).unwrap();
    }
    let message = load(&path, &Overrides::default()).unwrap_err().to_string();
    with_placeholder(&message, directory.path())
}

#[test]
fn missing_and_non_text_files_are_rejected() {
    assert_eq!(
        error_for_file("none.toml", None),
        "DIRECTORY/none.toml: file not found; `faxsim new` creates a starter scenario"
    );
    assert_eq!(
        error_for_file("", None),
        "DIRECTORY/: this is a directory; expected a scenario file"
    );
    assert_eq!(
        error_for_file("latin1.toml", Some(b"# fine\ntitle = \"B\xfcro\"\n")),
        "DIRECTORY/latin1.toml:2:11: invalid UTF-8, possibly Latin-1 or Windows-1252; save the \
         file as UTF-8"
    );
}

#[test]
fn oversized_file_is_rejected() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("large.toml");
    let file = std::fs::File::create(&path).unwrap();
    let error_for_size = |size| {
        // A sparse file takes no disk space.
        file.set_len(size).unwrap();
        load(&path, &Overrides::default()).unwrap_err().message().to_owned()
    };
    let too_large = "this file exceeds the limit of 64 MB for a scenario; use a smaller file";
    assert_eq!(error_for_size(2_000_000_000), too_large);
    assert_eq!(error_for_size(64_000_001), too_large);
    assert_ne!(error_for_size(1_000), too_large);
}

#[test]
fn common_encodings_and_line_endings_are_accepted() {
    let text = FULL_SCENARIO.replace("Everything at once", "Büro 🖷");
    let utf16 =
        |to_bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(to_bytes).collect::<Vec<_>>();
    let little_endian = utf16(u16::to_le_bytes);
    let big_endian = utf16(u16::to_be_bytes);
    let file_contents = [
        // UTF-16 and UTF-8 with a byte order mark, then CR and CRLF.
        [b"\xff\xfe", &little_endian[..]].concat(),
        [b"\xfe\xff", &big_endian[..]].concat(),
        format!("\u{feff}{text}").into_bytes(),
        text.replace('\n', "\r").into_bytes(),
        text.replace('\n', "\r\n").into_bytes(),
    ];
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("office.toml");
    for (index, bytes) in file_contents.iter().enumerate() {
        std::fs::write(&path, bytes).unwrap();
        let loaded = load(&path, &Overrides::default());
        let scenario = loaded.unwrap_or_else(|error| panic!("{index}: {error}")).scenario;
        assert_eq!(scenario, parse_text(&text).unwrap().scenario, "{index}");
    }
    // Invalid UTF-16: an unpaired surrogate, an odd number of bytes, and no byte order mark.
    for (bytes, line_and_column) in [
        (&b"\xff\xfea\0\n\0b\0\0\xd8"[..], "2:2"),
        (b"\xff\xfea\0\n\0b", "2:1"),
        (&little_endian, "1:1"),
        (&big_endian, "1:1"),
    ] {
        let message = error_for_file("office.toml", Some(bytes));
        assert!(
            message.starts_with(&format!("DIRECTORY/office.toml:{line_and_column}: ")),
            "{message}"
        );
        assert!(message.contains("UTF-16"), "{message}");
    }
}

#[test]
fn single_brackets_for_table_array_are_rejected() {
    let message =
        parse_text(&template().replace("[[faults]]", "[faults]")).unwrap_err().to_string();
    let expected =
        ":2: expected a header in double brackets, [[faults]], above these keys, found a table\n";
    assert!(message.contains(expected), "{message}");
}

#[test]
fn syntax_error_in_a_very_long_line_is_located() {
    let times: Vec<_> = (1..9_000).map(|second| format!("\"{second} s\"")).collect();
    let text = format!("servers.a = {{}}\n[[traffic]]\nat = [\"0 s\" {}]\n", times.join(", "));
    let error = crate::scenario::parse("long.toml", &text, &crate::scenario::Overrides::default());
    assert!(error.err().unwrap().to_string().starts_with("long.toml:3:"));
}

#[test]
fn deep_nesting_is_rejected() {
    let message = parse_text(&format!("title = {}", "[".repeat(100_000))).unwrap_err().to_string();
    assert!(message.starts_with("office.toml:1:"), "{message}");
}

#[test]
fn crlf_and_byte_order_mark_are_accepted() {
    assert!(parse_text(&FULL_SCENARIO.replace('\n', "\r\n")).is_ok());
    assert!(parse_text(&format!("\u{feff}{FULL_SCENARIO}")).is_ok());
    let result = parse_text(&FULL_SCENARIO.replace("seed = 42", "sede = 42").replace('\n', "\r\n"));
    assert_eq!(
        result.unwrap_err().to_string(),
        "office.toml:3:1: unknown key `sede`; did you mean `seed`?\n3 | sede = 42\n  | ^^^^"
    );
}

/// Loads the full scenario with its second traffic source replaced by a CSV log with this
/// `content`.
fn load_with_log(content: &[u8]) -> Result<Scenario, String> {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("calls.csv"), content).unwrap();
    let scenario_path = directory.path().join("office.toml").display().to_string();
    let traffic_keys =
        "from = \"pc52\"\nto = \"fax57\"\ndocuments = \"letter\"\nrate = \"0.5 /min\"";
    let text = FULL_SCENARIO.replace(traffic_keys, "log = \"calls.csv\"");
    let loaded = parse(&scenario_path, &text, &Overrides::default());
    loaded
        .map(|loaded| loaded.scenario)
        .map_err(|error| with_placeholder(&error.to_string(), directory.path()))
}

#[test]
fn csv_log_rows_are_parsed() {
    let log = b"at,from,to,document\n90 s,pc52,fax57,letter\n  \n\
                Tue 08:00, fax57 ,pc53,\"paper\"\n,,,\n";
    let scenario = load_with_log(log).unwrap();
    let Arrivals::Log(Replay { rows, .. }) = &scenario.traffic[1].arrivals else {
        panic!("expected replayed traffic")
    };
    // The blank row and the row of empty fields are skipped.
    assert_eq!(rows.len(), 2);
    // The run starts on Monday at 08:00. Client 1 is `pc53`, facsimile 0 is `fax57`, and document
    // type 1 is `paper`.
    let expected = LogRow {
        at: super::hours_after_start(24),
        direction: Direction::Incoming,
        client: ClientId(1),
        facsimile: FacsimileId(0),
        document: 1,
        pages: None,
        call_time: None,
    };
    assert_eq!(rows[1], expected);
}

#[test]
fn invalid_log_rows_are_rejected() {
    let logs: [&[u8]; 10] = [
        b"",
        b"at,from,to\n",
        b"at,from,to,document\n90 s,pc52,fax57\n",
        b"at,from,to,document\n90 s,pc52,fax57,letter\n\n90,pc52,fax57,letter\n",
        b"at,from,to,document\nsoon,pc52,fax57,letter\n",
        b"at,from,to,document\n90 s,pc5,fax57,letter\n",
        b"at,from,to,document\n90 s,pc52,pc53,letter\n",
        b"at,from,to,document\n90 s,server14,pc53,letter\n",
        b"at,from,to,document\n90 s,pc52,fax57,leter\n",
        b"at,from,to,document\n90 s,pc52,fax57,\xff\n",
    ];
    let messages: Vec<_> = logs.iter().map(|content| load_with_log(content).unwrap_err()).collect();
    insta::assert_snapshot!(messages.join("\n"));
}

#[test]
fn from_key_conflicts_with_a_log() {
    let directory = tempfile::tempdir().unwrap();
    let log = directory.path().join("calls.csv");
    std::fs::write(&log, "at,from,to,document\n").unwrap();
    // The traffic source whose `rate` is replaced still has its `from` key.
    let text = FULL_SCENARIO.replace("rate = \"0.5 /min\"", &format!("log = '{}'", log.display()));
    let message = parse_text(&text).unwrap_err().to_string();
    assert!(message.contains(": `from` comes from the rows of the log; remove it\n"), "{message}");
}
