//! A film as a picture that plays by itself, again and again: SVG without a script, as it may stand in a text.

use std::collections::BTreeSet;
use std::fmt::{Display, Write as _};

use maud::{PreEscaped, html};

use super::map::{Map, Point};
use super::pace::Pace;
use super::picture::{Changes, drawn, legend};
use super::{Film, Kind};
use crate::ordering::CollectByInsertion as _;
use crate::report::chart::picture::alone;
use crate::report::words::{escaped, span};

/// Things that move in a picture, at most.
pub(crate) const MOST: usize = 300;

/// The width of the map, at most.
const WIDTH: i32 = 760;
/// Below the map, for what is said.
const SAID: i32 = 74;
/// For how long a message is seen on its way, at least: in milliseconds of the film.
const ON_ITS_WAY: u64 = 1_700;
/// Letters of a line.
const LETTERS: usize = 92;

/// What changes, by the film's clock.
struct Moving<'f> {
    film: &'f Film<'f>,
    pace: Pace,
}

impl Moving<'_> {
    /// An attribute that takes these values in turn, each from its instant on.
    fn steps<V: Display>(&self, attribute: &str, steps: &[(u64, V)]) -> String {
        let all = self.pace.length();
        let (mut values, mut times) = (String::new(), String::new());
        for (number, (at, value)) in steps.iter().enumerate() {
            if steps.get(number + 1).is_some_and(|(next, _)| next == at) || *at >= all {
                continue;
            }
            let gap = if times.is_empty() { "" } else { ";" };
            let at = if times.is_empty() { 0.0 } else { *at as f64 / all as f64 };
            let _ = write!(values, "{gap}{value}");
            let _ = write!(times, "{gap}{at:.5}");
        }
        format!(
            "<animate attributeName=\"{attribute}\" calcMode=\"discrete\" values=\"{values}\" \
             keyTimes=\"{times}\" dur=\"{all}ms\" repeatCount=\"indefinite\"/>"
        )
    }

    /// It is seen from one instant to another.
    fn seen(&self, from: u64, until: u64) -> String {
        self.steps("opacity", &[(0, 0), (from, 1), (until, 0)])
    }

    /// Each text that is said in one place, with what shows it when it is so.
    fn in_turn(
        &self,
        opacity: &str,
        states: &[(u64, &str)],
        text: impl Fn(String, String) -> String,
    ) -> String {
        let words: BTreeSet<_> = states.iter().map(|(_, words)| *words).collect_by_insertion();
        let words = words.into_iter().filter(|words| !words.is_empty());
        let seen = |words: &str| {
            let states =
                states.iter().map(|(at, now)| (self.pace.at(*at), u8::from(*now == words)));
            let mut steps: Vec<_> = std::iter::once((0, 0)).chain(states).collect();
            steps.dedup_by(|next, this| next.1 == this.1);
            self.steps(opacity, &steps)
        };
        words.map(|words| text(escaped(words), seen(words))).collect()
    }

    /// Somebody's document or message on its way.
    fn token(&self, map: &Map, number: usize) -> String {
        let it = &self.film.moves[number];
        let route = map.route(it.ends, it.by_phone);
        let [from, until] = [it.from, it.until].map(|at| self.pace.at(at));
        let until = until.max(from + ON_ITS_WAY).min(self.pace.length() - 1);
        if route.is_empty() || from >= until {
            return String::new();
        }
        let path: Vec<_> = route.iter().map(|[x, y]| format!("{x} {y}")).collect();
        let all = self.pace.length();
        let [begins, ends] = [from, until].map(|at| at as f64 / all as f64);
        let class = if it.by_phone { "token pstn" } else { "token lan" };
        let what = if let Some(words) = &it.words {
            let width = 14 + 7 * words.chars().count() as i32;
            let left = -width / 2;
            format!(
                "<rect x=\"{left}\" y=\"-11\" width=\"{width}\" height=\"22\" rx=\"11\"/><text y=\"4\">{}</text>",
                escaped(words)
            )
        } else {
            let job = it.job.map_or(String::new(), |job| job.to_string());
            format!("<path d=\"M-11-14H5L11-8V14H-11Z\"/><text y=\"5\">{job}</text>")
        };
        format!(
            "<g class=\"{class}\" opacity=\"0\">{what}{}<animateMotion path=\"M{}\" calcMode=\"linear\" \
             keyPoints=\"0;0;1;1\" keyTimes=\"0;{begins:.5};{ends:.5};1\" dur=\"{all}ms\" \
             repeatCount=\"indefinite\"/></g>",
            self.seen(from, until),
            path.join("L"),
        )
    }

    /// What is said, below the map.
    fn story(&self, [left, top]: Point) -> String {
        let lines = self.film.lines.iter().filter(|line| line.kind != Kind::Detail);
        let lines: Vec<_> = lines.collect();
        let moments: Vec<_> = lines.chunk_by(|one, other| one.at == other.at).collect();
        let mut svg = String::new();
        for (number, moment) in moments.iter().enumerate() {
            let until = moments.get(number + 1).map_or(u64::MAX, |next| self.pace.at(next[0].at));
            let words: Vec<_> = moment.iter().map(|line| line.words.as_str()).collect();
            let after = span(moment[0].at as f64 / 1e3);
            let _ = write!(
                svg,
                "<g opacity=\"0\">{}<text class=\"s\" x=\"{left}\" y=\"{top}\">after {after}</text>",
                self.seen(self.pace.at(moment[0].at), until)
            );
            for (number, line) in wrapped(&words.join(" ")).iter().take(3).enumerate() {
                let y = top + 18 + 17 * number as i32;
                let _ = write!(
                    svg,
                    "<text font-size=\"14\" x=\"{left}\" y=\"{y}\">{}</text>",
                    escaped(line)
                );
            }
            svg.push_str("</g>");
        }
        svg
    }
}

impl Changes for Moving<'_> {
    fn level(&self, server: usize, is_storage: bool, full: i32) -> (i32, String) {
        let of = &self.film.network.servers[server];
        let all = if is_storage { of.storage } else { of.lines.into() };
        let steps = self.film.levels[server].iter().map(|level| {
            let level_now = if is_storage { level.stored } else { level.busy.into() };
            let width = full as u64 * level_now / all.max(1);
            (self.pace.at(level.at), width)
        });
        let mut steps: Vec<_> = steps.collect();
        steps.dedup_by(|next, this| next.1 == this.1);
        (0, if steps.len() < 2 { String::new() } else { self.steps("width", &steps) })
    }

    fn server(&self, server: usize, [x, y]: Point) -> String {
        let states = self.film.levels[server].iter().map(|level| (level.at, &*level.words));
        self.in_turn("opacity", &states.collect::<Vec<_>>(), |words, seen| {
            format!("<text class=\"b\" opacity=\"0\" x=\"{x}\" y=\"{y}\">{words}{seen}</text>")
        })
    }

    fn link(&self, number: usize) -> String {
        self.in_turn("fill-opacity", &self.film.links[number], |words, seen| {
            format!("<tspan class=\"b\" fill-opacity=\"0\"> {words}{seen}</tspan>")
        })
    }

    fn jam(&self, lan: usize) -> String {
        let states = &self.film.links[lan];
        let is_jammed = states.iter().map(|(at, words)| (self.pace.at(*at), !words.is_empty()));
        let steps: Vec<_> = std::iter::once((0, false)).chain(is_jammed).collect();
        if steps.len() == 1 {
            return String::new();
        }
        let look = |free: &'static str, jammed: &'static str| -> Vec<_> {
            steps.iter().map(|(at, is)| (*at, if *is { jammed } else { free })).collect()
        };
        self.steps("stroke-dasharray", &look("2000 0", "4 4"))
            + &self.steps("stroke-width", &look("5", "9"))
    }
}

/// A text in lines.
fn wrapped(text: &str) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let line = lines.last_mut().expect("there is one");
        if line.is_empty() {
            line.push_str(word);
        } else if line.chars().count() + word.chars().count() < LETTERS {
            line.push(' ');
            line.push_str(word);
        } else {
            lines.push(word.to_owned());
        }
    }
    lines
}

/// The picture, unless too much moves.
pub(crate) fn animation(film: &Film<'_>) -> Option<String> {
    if film.moves.len() > MOST {
        return None;
    }
    let map = Map::new(&film.network, WIDTH);
    let moving = Moving { film, pace: Pace::new(film) };
    let [width, height] = [map.size[0], map.size[1] + SAID];
    let tokens: String = (0..film.moves.len()).map(|number| moving.token(&map, number)).collect();
    let story = moving.story([20, map.size[1] + 10]);
    let passed = html! {
        rect.f.work y=(height - 3) width="0" height="3" {
            animate attributeName="width" values={ "0;" (width) } dur={ (moving.pace.length()) "ms" } repeatCount="indefinite" {}
        }
    };
    let body = PreEscaped(drawn(&film.network, &map, &moving) + &tokens + &story + &passed.0);
    Some(alone(film.title, film.title, &legend(), [width, height], true, &body))
}
