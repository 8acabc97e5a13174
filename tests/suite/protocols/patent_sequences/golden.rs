//! The harness for golden message sequences. Runs a variant of a patent scenario through `faxsim
//! trace` and compares the message letters (the patent's labels for its messages, such as **a**)
//! with a golden file. `FAXSIM_BLESS=1` rewrites the files, except under CI.

use std::path::PathBuf;
use std::{env, fs};

use crate::support::{programs, repository};

/// A bug in `src/protocol` that a sequence guards against. Each has been introduced by hand and
/// seen to fail the tests that list it.
///
/// A server that cannot handle a fax, the requester, notifies its peers. Each peer runs a diagnosis
/// (a check of its own disk, line or fax modem, which the patent calls the modem) and answers. A
/// positive answer is an offer, and the peer that takes over the fax is the helper.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Regression {
    /// The peers are notified in reverse order.
    PeersNotifiedInReverse,
    /// A server that is notified by a peer does not start a diagnosis.
    NoDiagnosisStarted,
    /// Every answer says "usable", whatever the diagnosis found.
    EveryAnswerPositive,
    /// The requester decides after the first answer, without waiting for the others.
    FirstAnswerConcludes,
    /// The last offer is taken instead of the first.
    LastOfferTaken,
    /// An outgoing document is handed over without being encoded.
    NotEncodedFirst,
    /// A helper that refuses to receive the document over a phone line is treated as having agreed.
    RefusalIgnored,
    /// After one helper refuses a transfer by phone line, the requester falls back to the LAN
    /// instead of asking the next helper.
    NextHelperNotAsked,
    /// The server does not check its own line before asking a helper for a transfer by phone line.
    OwnLineNotDiagnosed,
    /// A server offers to help (**j** or **p**) without having a free line.
    HelpsWithoutLine,
    /// A server offers to help (**j** or **p**) without having a working modem.
    HelpsWithoutModem,
    /// A helper does not confirm that it has received the document (**d**).
    NoReceptionComplete,
    /// The client is not notified that its image has arrived (**e**).
    NoImageReceived,
    /// A helper does not report that it has transferred the image to the client (**h**).
    NoTransferComplete,
    /// An incoming page that is waiting for disk space when the handover starts is not relayed to
    /// the helper.
    WaitingPageNotRelayed,
    /// The peers are asked for disk space only once per document, instead of again for later pages.
    DiskAskedForOnce,
    /// A helper ignores a client's request for an image, which the requester has forwarded to it
    /// (**g**).
    ForwardedRequestIgnored,
    /// No result (**m**) is reported.
    ResultNotReported,
    /// Image data goes over a congested LAN instead of the PSTN.
    ImageStaysOnLan,
    /// Control messages go over a congested LAN instead of the PSTN.
    ControlStaysOnLan,
    /// Control messages go over the PSTN even with `when-congested = "image"`, which should divert
    /// only image data from a congested LAN.
    EverythingLeavesLan,
    /// A freed line is not given to the job that is waiting for one.
    WaitingJobGetsNoLine,
    /// When the modem fails during a call, the server reports failure to the client instead of
    /// asking its peers for help.
    ModemFailureReported,
    /// A helper asks its own peers about a job that was handed over to it.
    HelperAsksItsPeers,
}

/// A patent scenario with small changes.
#[derive(Debug)]
pub(crate) struct Variant {
    /// The name of the built-in scenario.
    pub(crate) scenario: &'static str,
    /// A label for the change, used in the golden file's name.
    pub(crate) change: &'static str,
    /// Values for `--set` options.
    pub(crate) set: &'static [&'static str],
    /// TOML to append to the scenario file.
    pub(crate) append: &'static str,
    /// The regressions that this variant detects.
    pub(crate) detects: &'static [Regression],
}

/// Defines one test per variant, and the table `VARIANTS` of all of them.
macro_rules! sequences {
    ($($(#[$attribute:meta])* $test:ident {
        scenario: $scenario:literal, change: $change:literal, set: [$($set:literal),* $(,)?],
        $(append: $append:literal,)? detects: [$($regression:ident),+],
    })+) => {
        pub(crate) const VARIANTS: &[$crate::protocols::patent_sequences::golden::Variant] = &[$($crate::protocols::patent_sequences::golden::Variant {
            scenario: $scenario,
            change: $change,
            set: &[$($set),*],
            append: concat!($($append)?),
            detects: &[$($crate::protocols::patent_sequences::golden::Regression::$regression),+],
        }),+];
        $($(#[$attribute])* #[test] fn $test() {
            let is_match = |it: &&$crate::protocols::patent_sequences::golden::Variant| {
                (it.scenario, it.change) == ($scenario, $change)
            };
            VARIANTS.iter().find(is_match).expect("a row of the table").check();
        })+
    };
}
pub(crate) use sequences;

/// The variants with a congested LAN start from a fax that fits on the first disk, so that they also end
/// if the transfer to a peer is late or impossible.
const SHORT_FAX: [&str; 3] = [
    r#"documents.letter.pages=["itu1","itu1","itu1","itu1","itu1"]"#,
    "server14.disk=128 KiB",
    "server14.low-water=96 KiB",
];

impl Variant {
    /// Returns the name of the variant's golden file.
    pub(crate) fn file_name(&self) -> String {
        format!("{}-{}.letters", self.scenario, self.change)
    }

    /// Compares the variant's sequence with its golden file, or rewrites the file when blessing.
    pub(crate) fn check(&self) {
        let is_congested = ["embodiment-4", "claim-5"].contains(&self.scenario);
        let set = [if is_congested { &SHORT_FAX[..] } else { &[] }, self.set].concat();
        let actual = trace_letters(self.scenario, &set, self.append);
        let path = golden_dir().join(self.file_name());
        if env::var_os("FAXSIM_BLESS").is_some() {
            assert!(env::var_os("CI").is_none(), "golden files must not be rewritten under CI");
            fs::write(&path, &actual).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        }
        let golden = fs::read_to_string(&path)
            .unwrap_or_else(|error| panic!("{}: {error}; FAXSIM_BLESS=1", path.display()));
        assert_sequence(&self.file_name(), &actual, &golden, self.detects);
    }
}

fn golden_dir() -> PathBuf {
    repository().join("tests/golden/patent")
}

/// Returns the sorted names of all golden files.
pub(crate) fn file_names() -> Vec<String> {
    let entries = fs::read_dir(golden_dir()).expect("the golden folder is readable");
    let name =
        |entry: fs::DirEntry| entry.file_name().into_string().expect("the file name is UTF-8");
    let mut names: Vec<_> =
        entries.map(|entry| name(entry.expect("the directory entry is readable"))).collect();
    names.sort();
    names
}

/// Returns the message letters of a built-in scenario, with the `--set` options in `set` and the
/// TOML in `append`.
pub(crate) fn trace_letters(scenario: &str, set: &[&str], append: &str) -> String {
    let built_in = repository().join(format!("scenarios/patent/{scenario}.toml"));
    let text = fs::read_to_string(&built_in).expect("the built-in scenario is readable");
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = folder.path().join("scenario.toml");
    fs::write(&path, format!("{text}\n{append}")).expect("a scenario is written");
    let mut command = programs::faxsim();
    command.arg("trace").arg(&path).args(["--format", "letters"]);
    for option in set {
        command.args(["--set", option]);
    }
    let output = command.output().expect("faxsim runs");
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "faxsim trace {scenario}: {stderr}");
    String::from_utf8(output.stdout).expect("letters are UTF-8")
}

/// Panics if the sequences differ, with a side-by-side comparison and the regressions that the test
/// `detects`.
pub(crate) fn assert_sequence(name: &str, actual: &str, golden: &str, detects: &[Regression]) {
    if actual == golden {
        return;
    }
    let actual: Vec<_> = actual.lines().collect();
    let golden: Vec<_> = golden.lines().collect();
    let rows = (0..actual.len().max(golden.len())).map(|row| {
        let line = |lines: &[&str]| lines.get(row).copied().unwrap_or("-").to_owned();
        let expected = line(&golden);
        let found = line(&actual);
        let marker = if expected == found { ' ' } else { '!' };
        format!("{marker} {expected:32} {found}\n")
    });
    let rows: String = rows.collect();
    panic!(
        "{name}: expected on the left, actual on the right\n{rows}This test guards against {detects:?}"
    );
}
