//! Operates an animation in a real browser, and reads what it draws.

use std::fs;
use std::path::Path;

use serde::Deserialize;

use super::{find_browser, render_page};

/// A script that operates the page and then writes its [`Observations`] into the DOM as JSON.
const DRIVER: &str = include_str!("drive.js");

/// A script that drives animation frames from a timer, because when its clock is fast-forwarded
/// (`--virtual-time-budget`) the browser may not paint for a long while. It ends with `</head>`,
/// the tag that it replaces.
const TIMER_FRAMES_SCRIPT: &str = "<script>requestAnimationFrame = draw => setTimeout(() => draw(performance.now()), 16);</script></head>";

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Observations {
    pub(crate) opened_at: f64,
    pub(crate) opening: Vec<Frame>,
    pub(crate) faxes_per_sheet: u64,
    pub(crate) is_paused: bool,
    /// The frames that "Next message" leads to.
    pub(crate) steps: Vec<Step>,
    /// The frames at each moment that was asked for.
    pub(crate) moments: Vec<Vec<Frame>>,
    pub(crate) plays_and_pauses: bool,
    /// The time to which a click in the middle of the chart leads.
    pub(crate) middle: f64,
    pub(crate) depends_only_on_time: bool,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Step {
    pub(crate) at: f64,
    pub(crate) frame: Frame,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Frame {
    pub(crate) name: String,
    pub(crate) summary: String,
    pub(crate) cards: Vec<Card>,
    /// The faxes that wait at clients and callers.
    pub(crate) outside: u64,
    /// The labels that say to which server those faxes belong.
    pub(crate) outside_owners: Vec<String>,
    pub(crate) arcs: usize,
    pub(crate) messages: usize,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Card {
    pub(crate) waiting: u64,
    pub(crate) sheets: u64,
    pub(crate) is_stopped: bool,
    pub(crate) slots: Vec<Slot>,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Slot {
    pub(crate) kind: String,
    pub(crate) tooltip: String,
}

impl Frame {
    pub(crate) fn backlog(&self) -> u64 {
        self.outside + self.cards.iter().map(|card| card.waiting).sum::<u64>()
    }

    pub(crate) fn count_slots(&self, kind: &str) -> usize {
        self.cards.iter().flat_map(|card| &card.slots).filter(|slot| slot.kind == kind).count()
    }
}

/// Runs [`DRIVER`] on `page`, with `moments` in seconds. Returns `None` if no browser is installed.
pub(crate) fn observe(page: &Path, moments: &[f64]) -> Option<Observations> {
    let browser = find_browser()?;
    let script = format!("<script>const MOMENTS = {moments:?};\n{DRIVER}</script></body>");
    let text = fs::read_to_string(page).unwrap().replace("</head>", TIMER_FRAMES_SCRIPT);
    let folder = tempfile::TempDir::new().unwrap();
    let instrumented = folder.path().join("driven.html");
    fs::write(&instrumented, text.replace("</body>", &script)).unwrap();
    let (dom, console_messages) = render_page(browser, &instrumented, false, 20);
    assert_eq!(console_messages, [""; 0], "{}", page.display());
    let json = dom.split("<pre id=\"seen\">").nth(1).and_then(|rest| rest.split("</pre>").next());
    let observed: Observations = serde_json::from_str(json.expect("the driver reports")).unwrap();
    assert!(observed.is_paused && observed.plays_and_pauses && observed.depends_only_on_time);
    Some(observed)
}
