//! Pages in a real browser, narrow and wide, light and dark: no text lies on another or is clipped, nothing is
//! loaded from elsewhere, nothing is said in the console, and links lead somewhere. Needs Chromium (Debian's
//! chromium); where it is missing the test is skipped, but not under CI.

mod film;
#[cfg(all(feature = "what-if", unix))]
mod what_if;

use std::collections::BTreeSet;
use std::fs;
use std::io::{Read, Write};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

const BROWSERS: [&str; 3] = ["chromium", "chromium-browser", "google-chrome"];

/// The browser there is.
fn browser() -> Option<&'static str> {
    let found =
        BROWSERS.into_iter().find(|name| Command::new(name).arg("--version").output().is_ok());
    if found.is_none() {
        assert!(std::env::var_os("CI").is_none(), "under CI there must be a Chromium");
        eprintln!("skipped: no Chromium is here (Debian's chromium)");
    }
    found
}

/// Widths of windows, in pixels. (A frame stands for each window: Chromium's has at least 500. The
/// browser takes longer to start than to show a page, so all pages are shown at once.)
const WIDTHS: [u32; 3] = [400, 1_000, 1_600];

/// Keeps what the pages in its frames say.
const FRAMES: &str = "<!doctype html><body><script>addEventListener('message', event => {\
    const said = document.createElement('pre'); said.className = 'said'; said.textContent = event.data;\
    document.body.append(said); });</script>";

/// What a reader would stumble over in pages, in windows of all widths.
fn stumbles(browser: &str, pages: &[PathBuf], dark: bool) -> Vec<String> {
    let folder = TempDir::new().unwrap();
    let script = format!("<script>{}</script></head>", include_str!("browser/looks.js"));
    let mut text = FRAMES.to_owned();
    for (number, page) in pages.iter().enumerate() {
        let name = format!("{number}.html");
        let page = fs::read_to_string(page).unwrap().replacen("</head>", &script, 1);
        fs::write(folder.path().join(&name), page).unwrap();
        text.extend(WIDTHS.map(|width| {
            format!(
                "<iframe src=\"{name}\" name=\"{number}\" style=\"border:0\" height=\"1000\" \
                 width=\"{width}\"></iframe>"
            )
        }));
    }
    let frames = folder.path().join("frames.html");
    fs::write(&frames, text).unwrap();
    let (seen, errors) = shown(browser, &frames, dark, 5);
    let said = seen.split("<pre class=\"said\">").skip(1);
    let (mut shown, mut wrong) = (BTreeSet::new(), Vec::new());
    for said in said.filter_map(|rest| rest.split("</pre>").next()) {
        let mut lines = said.lines();
        let page: usize = lines.next().unwrap().parse().unwrap();
        let width = lines.next().unwrap().parse().unwrap();
        shown.insert((page, width));
        assert_eq!(lines.next(), Some(dark.to_string().as_str()), "dark or not");
        let page = pages[page].display();
        wrong.extend(lines.map(|line| format!("{page}, {width} px: {line}")));
    }
    let all = (0..pages.len()).flat_map(|page| WIDTHS.map(|width| (page, width)));
    assert_eq!(shown, all.collect(), "not all was shown of {pages:?}: {seen}");
    wrong.extend(errors);
    wrong
}

/// A browser without a window, with a profile of its own, that asks nobody else for anything.
fn headless(browser: &str, profile: &TempDir) -> Command {
    let mut command = Command::new(browser);
    command.args(["--headless", "--no-sandbox", "--disable-gpu", "--no-first-run"]);
    command.args([
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
    ]);
    command.arg(format!("--user-data-dir={}", profile.path().display()));
    command
}

/// A page as it stands after so many seconds of its own time, and what the console says.
fn shown(browser: &str, page: &Path, dark: bool, seconds: u32) -> (String, Vec<String>) {
    let profile = TempDir::new().unwrap();
    let mut command = headless(browser, &profile);
    command.args(["--dump-dom", "--enable-logging=stderr", "--window-size=1700,1100"]);
    command.arg(format!("--virtual-time-budget={seconds}000"));
    if dark {
        command.arg("--blink-settings=preferredColorScheme=0");
    }
    let output = command.arg(format!("file://{}", page.display())).output().unwrap();
    let errors = String::from_utf8_lossy(&output.stderr).into_owned();
    let errors = errors.lines().filter(|line| line.contains(":CONSOLE")).map(str::to_owned);
    (String::from_utf8(output.stdout).unwrap(), errors.collect())
}

/// Sheets of paper that a page takes.
fn sheets(browser: &str, page: &Path) -> usize {
    let folder = TempDir::new().unwrap();
    let pdf = folder.path().join("page.pdf");
    let mut command = headless(browser, &folder);
    command.args(["--no-pdf-header-footer", "--virtual-time-budget=3000"]);
    command.arg(format!("--print-to-pdf={}", pdf.display()));
    command.arg(format!("file://{}", page.display())).output().unwrap();
    let text = String::from_utf8_lossy(&fs::read(pdf).unwrap()).into_owned();
    text.matches("/Type /Page").count() - text.matches("/Type /Pages").count()
}

/// Links of a page that lead nowhere, or elsewhere.
fn dead_links(page: &Path) -> Vec<String> {
    let text = fs::read_to_string(page).unwrap();
    let links: BTreeSet<_> = ["href=\"", "src=\""]
        .into_iter()
        .flat_map(|mark| text.split(mark).skip(1))
        .filter_map(|rest| rest.split('"').next())
        .collect();
    let leads = |link: &&str| match link.strip_prefix('#') {
        Some(id) => text.contains(&format!("id=\"{id}\"")),
        None => link.starts_with("data:") || page.with_file_name(link).is_file(),
    };
    links.into_iter().filter(|link| !leads(link)).map(str::to_owned).collect()
}

fn look_at(browser: &str, pages: &[PathBuf]) {
    for page in pages {
        assert_eq!(dead_links(page), [""; 0], "{}", page.display());
    }
    for dark in [false, true] {
        let wrong = stumbles(browser, pages, dark);
        assert!(wrong.is_empty(), "dark: {dark}: {wrong:#?}");
    }
}

/// Every page below a folder.
fn pages(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(pages(&path));
        } else if path.extension().is_some_and(|extension| extension == "html") {
            found.push(path);
        }
    }
    found.sort();
    found
}

/// Checks every page below a folder.
pub(super) fn assert_readable(folder: &Path) {
    let pages = pages(folder);
    assert!(!pages.is_empty(), "{} has no page", folder.display());
    if let Some(browser) = browser() {
        look_at(browser, &pages);
    }
}

/// Checks one page.
pub(super) fn assert_page_is_readable(page: &Path) {
    if let Some(browser) = browser() {
        look_at(browser, &[page.to_owned()]);
    }
}

/// Checks how many sheets of paper the main page of a report takes.
pub(super) fn assert_sheets(report: &Path, expected: usize) {
    if let Some(browser) = browser() {
        assert_eq!(sheets(browser, &report.join("index.html")), expected, "{}", report.display());
    }
}

/// One job; twenty days; overload; next to nothing; ten servers with long names; a study of one variation; one
/// of few and short runs; one that theory knows; checks of which some can't be judged; one random run, and many
/// that find nothing; a search that gives up at once, and one that finds nothing.
const EXTREMES: [(&str, &str, &[&str]); 13] = [
    ("run", "scenarios/seed/embodiment-4.toml", &[]),
    ("run", "scenarios/hospital-2026.toml", &["--set", "length=20 d", "--set", "load=0.2"]),
    ("run", "scenarios/office-1993.toml", &["--set", "load=4", "--set", "rules=shared-queue"]),
    ("run", "scenarios/office-1993.toml", &["--set", "rules=conventional", "--set", "load=0.02"]),
    ("run", "tests/fixtures/ten-servers.toml", &[]),
    ("compare", "scenarios/office-1993.toml", &["--set", "study.vary=[]", "--replications", "3"]),
    (
        "compare",
        "tests/fixtures/ten-servers.toml",
        &[
            "--rules",
            "seed,hardened/least-loaded,hardened/most-free",
            "--replications",
            "2",
            "--vary",
            "length=10..30:10 min",
        ],
    ),
    (
        "compare",
        "tests/scenarios/reference/O02-erlang-b-5-lines.toml",
        &["--rules", "conventional", "--vary", "calls.rate=1..6 /min", "--metric", "blocked"],
    ),
    ("test", "scenarios/seed", &["--full"]),
    ("fuzz", "tests/fixtures/ten-servers.toml", &["--runs", "1"]),
    ("fuzz", "scenarios/office-1993.toml", &["--set", "rules=hardened", "--runs", "100"]),
    ("check", "--rules=seed", &["--max-states", "5"]),
    ("check", "--rules=conventional", &["--servers", "1"]),
];

#[test]
#[ignore = "makes large runs"]
fn extreme_runs_can_be_read_about() {
    let Some(browser) = browser() else { return };
    let folder = TempDir::new().unwrap();
    let pages = EXTREMES.into_iter().enumerate().map(|(number, (verb, scenario, options))| {
        let report = folder.path().join(format!("report-{number}"));
        let mut command = Command::new(env!("CARGO_BIN_EXE_faxsim"));
        command.args([verb, scenario]).args(options).arg("--report").arg(&report);
        let done = command.output().unwrap();
        // 1: a law is broken; 5: it is not decided.
        let code = done.status.code();
        let said = String::from_utf8_lossy(&done.stderr);
        assert!(matches!(code, Some(0 | 1 | 5)), "{verb} {options:?}: {said}");
        report.join("index.html")
    });
    look_at(browser, &pages.collect::<Vec<_>>());
}

#[test]
#[ignore = "needs Chromium"]
fn a_run_unlike_its_record_can_be_read_about() {
    let Some(browser) = browser() else { return };
    let folder = TempDir::new().unwrap();
    let seed = Path::new("scenarios/seed");
    let scenario = folder.path().join("office.toml");
    fs::copy(seed.join("embodiment-5.toml"), &scenario).unwrap();
    let another = "tests/golden/scenarios/seed/embodiment-3.golden";
    fs::copy(another, scenario.with_extension("golden")).unwrap();
    let report = folder.path().join("report");
    let mut command = Command::new(env!("CARGO_BIN_EXE_faxsim"));
    let done = command.arg("test").arg(&scenario).arg("--report").arg(&report).output().unwrap();
    assert_eq!(done.status.code(), Some(1));
    look_at(browser, &[report.join("index.html")]);
}

/// The address of a picture that a server of the test's own has not got.
fn server() -> String {
    let server = TcpListener::bind(("127.0.0.1", 0)).unwrap();
    let address = server.local_addr().unwrap();
    std::thread::spawn(move || {
        for mut stream in server.incoming().flatten() {
            let _ = stream.read(&mut [0; 4_096]);
            let _ = stream.write_all(
                b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\nConnection: close\r\n\r\n",
            );
        }
    });
    format!("http://{address}/it.png")
}

#[test]
#[ignore = "needs Chromium"]
fn what_a_reader_would_stumble_over_is_seen() {
    let Some(browser) = browser() else { return };
    let folder = TempDir::new().unwrap();
    let page = folder.path().join("bad.html");
    let text = "<!doctype html><html><head></head><body><svg width=\"200\" height=\"60\"><title>Bad</title>\
                <text x=\"10\" y=\"20\">one</text><text x=\"12\" y=\"22\">two</text>\
                <text x=\"180\" y=\"50\">sticks out</text></svg>\
                <svg width=\"50\" height=\"50\"><text x=\"1\" y=\"30\">mute</text></svg>\
                <div style=\"width:3000px\">wide</div><img src=\"ELSEWHERE\">\
                <script>console.error('said'); throw Error('thrown');</script></body></html>";
    let elsewhere = server();
    fs::write(&page, text.replace("ELSEWHERE", &elsewhere)).unwrap();
    let wrong = stumbles(browser, std::slice::from_ref(&page), false).join("\n");
    let expected = [
        "Bad: one lies on two",
        "Bad: clipped: sticks out",
        "a picture without a text that stands for it",
        "px wide in 1000",
        "loaded: http:",
        "said",
        "thrown",
    ];
    for sign in expected {
        assert!(wrong.contains(sign), "{sign}: {wrong}");
    }
    assert_eq!(dead_links(&page), [elsewhere]);
}
