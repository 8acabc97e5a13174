//! Checks report pages in a real browser, at several widths and in light and dark mode: no text
//! overlaps or is clipped, no external resource is loaded, the console stays empty, and all links
//! resolve.
//!
//! Needs Chromium (Debian's `chromium` package). Without it the tests are skipped, except under CI,
//! where they fail.
//!

pub(crate) mod animation;
#[cfg(all(feature = "what-if", unix))]
mod what_if;

use std::collections::BTreeSet;
use std::fs;
use std::io::{Read, Write};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use crate::support::{programs, repository, tools};

const BROWSERS: [&str; 3] = ["chromium", "chromium-browser", "google-chrome"];

/// Returns the command name of an installed Chromium, or `None` if the test should be skipped.
fn find_browser() -> Option<&'static str> {
    tools::find_installed(&BROWSERS)
}

/// Viewport widths in pixels. Each is emulated by an iframe, because a Chromium window is at least
/// 500 pixels wide. The iframes of all pages share one host page, because starting the browser
/// takes longer than rendering a page.
const WIDTHS: [u32; 3] = [400, 1_000, 1_600];

/// The start of a host page. It appends each message that its iframes post to the DOM, as a
/// `<pre class="said">` element.
const HOST_PAGE: &str = "<!doctype html><body><script>addEventListener('message', event => {\
    const said = document.createElement('pre'); said.className = 'said'; said.textContent = event.data;\
    document.body.append(said); });</script>";

/// Renders `pages` at every width in [`WIDTHS`] and returns their layout problems and console
/// messages. The script `browser/looks.js`, which is injected into each page, finds the problems
/// and posts them to the host page.
fn layout_problems(browser: &str, pages: &[PathBuf], dark: bool) -> Vec<String> {
    inspect(browser, pages, dark, &Inspection { script: include_str!("looks.js"), widths: &WIDTHS })
}

/// A script that posts the problems of a page, and the widths at which to run it.
struct Inspection {
    script: &'static str,
    widths: &'static [u32],
}

fn inspect(browser: &str, pages: &[PathBuf], dark: bool, inspection: &Inspection) -> Vec<String> {
    let Inspection { script, widths } = inspection;
    let folder = TempDir::new().unwrap();
    let script = format!("<script>{script}</script></head>");
    let mut host_html = HOST_PAGE.to_owned();
    for (index, page) in pages.iter().enumerate() {
        let name = format!("{index}.html");
        let html = fs::read_to_string(page).unwrap().replacen("</head>", &script, 1);
        fs::write(folder.path().join(&name), html).unwrap();
        host_html.extend(widths.iter().map(|width| {
            format!(
                "<iframe src=\"{name}\" name=\"{index}\" style=\"border:0\" height=\"1000\" \
                 width=\"{width}\"></iframe>"
            )
        }));
    }
    let host_page = folder.path().join("frames.html");
    fs::write(&host_page, host_html).unwrap();
    let (dom, console_messages) = render_page(browser, &host_page, dark, 5);
    let messages = dom.split("<pre class=\"said\">").skip(1);
    let mut rendered = BTreeSet::new();
    let mut problems = Vec::new();
    for message in messages.filter_map(|rest| rest.split("</pre>").next()) {
        // A message has one line each for the page index, the width and the dark-mode flag, and
        // then one line per problem.
        let mut lines = message.lines();
        let page_index: usize = lines.next().unwrap().parse().unwrap();
        let width = lines.next().unwrap().parse().unwrap();
        rendered.insert((page_index, width));
        assert_eq!(lines.next(), Some(dark.to_string().as_str()), "wrong colour scheme");
        let page_path = pages[page_index].display();
        problems.extend(lines.map(|line| format!("{page_path}, {width} px: {line}")));
    }
    let expected = (0..pages.len())
        .flat_map(|page_index| widths.iter().map(move |&width| (page_index, width)));
    assert_eq!(rendered, expected.collect(), "not all of {pages:?} were rendered: {dom}");
    problems.extend(console_messages);
    problems
}

/// Builds the command for a headless browser with a fresh profile and no background network access.
fn headless_command(browser: &str, profile: &TempDir) -> Command {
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

/// Loads `page` and returns its DOM after `seconds` of virtual time, together with the console
/// messages.
fn render_page(browser: &str, page: &Path, dark: bool, seconds: u32) -> (String, Vec<String>) {
    let profile = TempDir::new().unwrap();
    let mut command = headless_command(browser, &profile);
    command.args(["--dump-dom", "--enable-logging=stderr", "--window-size=1700,1100"]);
    command.arg(format!("--virtual-time-budget={seconds}000"));
    if dark {
        // Chromium's value 0 selects the dark scheme.
        command.arg("--blink-settings=preferredColorScheme=0");
    }
    let output = command.arg(format!("file://{}", page.display())).output().unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
    let console_messages =
        stderr.lines().filter(|line| line.contains(":CONSOLE")).map(str::to_owned);
    (String::from_utf8(output.stdout).unwrap(), console_messages.collect())
}

/// Prints `page` to PDF and returns the number of sheets.
fn count_printed_sheets(browser: &str, page: &Path) -> usize {
    let folder = TempDir::new().unwrap();
    let pdf = folder.path().join("page.pdf");
    let mut command = headless_command(browser, &folder);
    command.args(["--no-pdf-header-footer", "--virtual-time-budget=3000"]);
    command.arg(format!("--print-to-pdf={}", pdf.display()));
    command.arg(format!("file://{}", page.display())).output().unwrap();
    let text = String::from_utf8_lossy(&fs::read(pdf).unwrap()).into_owned();
    // The first pattern also matches `/Type /Pages`, which marks a group of sheets.
    text.matches("/Type /Page").count() - text.matches("/Type /Pages").count()
}

/// Returns the links in `page` that are broken or external.
fn broken_or_external_links(page: &Path) -> Vec<String> {
    let text = fs::read_to_string(page).unwrap();
    let links: BTreeSet<_> = ["href=\"", "src=\""]
        .into_iter()
        .flat_map(|attribute| text.split(attribute).skip(1))
        .filter_map(|rest| rest.split('"').next())
        .collect();
    let resolves = |link: &&str| match link.strip_prefix('#') {
        // The animation takes a number as the second to show.
        Some(id) => {
            text.contains(&format!("id=\"{id}\""))
                || id.parse::<f64>().is_ok() && text.contains("hashchange")
        }
        None => {
            link.starts_with("data:")
                || page.with_file_name(link.split('#').next().unwrap()).is_file()
        }
    };
    links.into_iter().filter(|link| !resolves(link)).map(str::to_owned).collect()
}

/// Asserts that `pages` have no broken or external links, and no layout problems in light or dark
/// mode.
fn check_pages(browser: &str, pages: &[PathBuf]) {
    for page in pages {
        assert_eq!(broken_or_external_links(page), [""; 0], "{}", page.display());
    }
    for dark in [false, true] {
        let problems = layout_problems(browser, pages, dark);
        assert!(problems.is_empty(), "dark: {dark}: {problems:#?}");
    }
}

/// Returns all HTML files under `folder`, recursively and sorted.
fn find_pages(folder: &Path) -> Vec<PathBuf> {
    let mut pages = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            pages.extend(find_pages(&path));
        } else if path.extension().is_some_and(|extension| extension == "html") {
            pages.push(path);
        }
    }
    pages.sort();
    pages
}

/// Asserts that no page under `folder` has layout problems, or links that are broken or external.
/// Skips those checks if no browser is installed.
pub(super) fn assert_readable(folder: &Path) {
    let pages = find_pages(folder);
    assert!(!pages.is_empty(), "{} has no page", folder.display());
    if let Some(browser) = find_browser() {
        check_pages(browser, &pages);
    }
}

/// Asserts that `page` has no layout problems, and no links that are broken or external.
pub(super) fn assert_page_is_readable(page: &Path) {
    if let Some(browser) = find_browser() {
        check_pages(browser, &[page.to_owned()]);
    }
}

/// Returns what `pages` lack in their first 800 pixels, on a phone and on a desktop. Returns `None` if no
/// browser is installed.
pub(super) fn first_screen_problems(pages: &[PathBuf]) -> Option<Vec<String>> {
    let inspection = Inspection { script: include_str!("first-screen.js"), widths: &[390, 1_200] };
    Some(inspect(find_browser()?, pages, false, &inspection))
}

/// Asserts that the main page of `report` prints on `expected` sheets of paper.
pub(super) fn assert_printed_sheets(report: &Path, expected: usize) {
    if let Some(browser) = find_browser() {
        assert_eq!(
            count_printed_sheets(browser, &report.join("index.html")),
            expected,
            "{}",
            report.display()
        );
    }
}

/// Commands that produce extreme reports, as (subcommand, first argument, options). In order:
///
/// - `run`: a single job, twenty days, overload, almost no load, and ten servers with long names.
/// - `compare`: a single variation, a few short runs, and a case with a known analytical result.
/// - `test`: checks of which some are inconclusive.
/// - `fuzz`: a single run, and many runs that find no violation.
/// - `check`: a search that hits its state limit at once, and one on a single server.
const EXTREME_COMMANDS: [(&str, &str, &[&str]); 13] = [
    ("run", "scenarios/patent/embodiment-4.toml", &[]),
    ("run", "scenarios/hospital-2026.toml", &["--set", "length=20 d", "--set", "load=0.2"]),
    ("run", "scenarios/office-1993.toml", &["--set", "load=4", "--set", "policy=shared-queue"]),
    ("run", "scenarios/office-1993.toml", &["--set", "policy=conventional", "--set", "load=0.02"]),
    ("run", "tests/fixtures/ten-servers.toml", &[]),
    ("compare", "scenarios/office-1993.toml", &["--set", "study.vary=[]", "--replications", "3"]),
    (
        "compare",
        "tests/fixtures/ten-servers.toml",
        &[
            "--policy",
            "patent,hardened/least-loaded,hardened/most-free",
            "--replications",
            "2",
            "--vary",
            "length=10..30:10 min",
        ],
    ),
    (
        "compare",
        "tests/scenarios/reference/O02-erlang-b-5-lines.toml",
        &["--policy", "conventional", "--vary", "calls.rate=1..6 /min", "--metric", "blocked"],
    ),
    ("test", "scenarios/patent", &["--full"]),
    ("fuzz", "tests/fixtures/ten-servers.toml", &["--runs", "1"]),
    ("fuzz", "scenarios/office-1993.toml", &["--set", "policy=hardened", "--runs", "100"]),
    ("check", "--policy=patent", &["--max-states", "5"]),
    ("check", "--policy=conventional", &["--servers", "1"]),
];

#[test]
#[ignore = "needs large runs"]
fn reports_of_extreme_runs_are_readable() {
    let Some(browser) = find_browser() else { return };
    let folder = TempDir::new().unwrap();
    let pages = EXTREME_COMMANDS.into_iter().enumerate().map(
        |(index, (subcommand, first_argument, options))| {
            let report = folder.path().join(format!("report-{index}"));
            let mut command = programs::faxsim();
            command.args([subcommand, first_argument]).args(options).arg("--report").arg(&report);
            let output = command.output().unwrap();
            // Exit code 1 is a violated invariant, and 5 an inconclusive result.
            let code = output.status.code();
            let stderr = String::from_utf8_lossy(&output.stderr);
            assert!(matches!(code, Some(0 | 1 | 5)), "{subcommand} {options:?}: {stderr}");
            report.join("index.html")
        },
    );
    check_pages(browser, &pages.collect::<Vec<_>>());
}

#[test]
#[ignore = "needs Chromium"]
fn report_of_golden_mismatch_is_readable() {
    let Some(browser) = find_browser() else { return };
    let folder = TempDir::new().unwrap();
    let patent_scenarios = repository().join("scenarios/patent");
    let scenario = folder.path().join("office.toml");
    fs::copy(patent_scenarios.join("embodiment-5.toml"), &scenario).unwrap();
    // Use the golden record (the stored expected results) of a different scenario, which cannot
    // match.
    let other_golden = "tests/golden/scenarios/patent/embodiment-3.golden";
    fs::copy(repository().join(other_golden), scenario.with_extension("golden")).unwrap();
    let report = folder.path().join("report");
    let mut command = programs::faxsim();
    let output = command.arg("test").arg(&scenario).arg("--report").arg(&report).output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    check_pages(browser, &[report.join("index.html")]);
}

/// Starts a local HTTP server that answers every request with 404, and returns an image URL on it.
fn serve_missing_image() -> String {
    let listener = TcpListener::bind(("127.0.0.1", 0)).unwrap();
    let address = listener.local_addr().unwrap();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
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
fn layout_check_detects_each_kind_of_problem() {
    let Some(browser) = find_browser() else { return };
    let folder = TempDir::new().unwrap();
    let page = folder.path().join("bad.html");
    let html = "<!doctype html><html><head></head><body><svg width=\"200\" height=\"60\"><title>Bad</title>\
                <text x=\"10\" y=\"20\">one</text><text x=\"12\" y=\"22\">two</text>\
                <text x=\"180\" y=\"50\">sticks out</text></svg>\
                <svg width=\"50\" height=\"50\"><text x=\"1\" y=\"30\">mute</text></svg>\
                <div style=\"width:3000px\">wide</div><img src=\"ELSEWHERE\">\
                <script>console.error('said'); throw Error('thrown');</script></body></html>";
    let external_url = serve_missing_image();
    fs::write(&page, html.replace("ELSEWHERE", &external_url)).unwrap();
    let problems = layout_problems(browser, std::slice::from_ref(&page), false).join("\n");
    let expected = [
        "Bad: one lies on two",
        "Bad: clipped: sticks out",
        "a picture without a text that stands for it",
        "px wide in 1000",
        "loaded: http:",
        "said",
        "thrown",
    ];
    for message in expected {
        assert!(problems.contains(message), "{message}: {problems}");
    }
    assert_eq!(broken_or_external_links(&page), [external_url]);
}
