//! Renders a recorded run as a looping SVG animation. It uses SMIL rather than a script, so it can
//! be embedded in a web page as an image.
//!
//! Times are in milliseconds. The short CSS classes are defined in `chart/svg.css`: `b` is bold
//! text, `s` is small text, and `f` fills a shape with a named colour such as `work`.

use std::fmt::{Display, Write as _};

use maud::{Html, html};

use super::map::{MapLayout, Point};
use super::pacing::Pacing;
use super::render::{map_legend, render_map};
use super::{CaptionKind, Recording};
use crate::base::ordering::CompactSet;
use crate::report::chart::size::Size;
use crate::report::chart::svg::SvgChart;
use crate::report::format::{escape_xml, precise_span, wrap};

/// The maximum number of transfers (faxes and messages in transit) in an animated SVG.
pub(crate) const MAX_TRANSFERS: usize = 300;

const MAX_MAP_WIDTH: i32 = 760;
/// The height of the caption area below the map.
const CAPTION_HEIGHT: i32 = 74;
/// The minimum playback time for which a transfer is visible.
const MIN_TRANSIT_MS: u64 = 1_700;
/// The maximum number of characters in a line of a caption.
const CAPTION_COLUMNS: usize = 92;

/// Generates the SMIL elements that animate a recording.
pub(super) struct Animator<'f> {
    recording: &'f Recording<'f>,
    pacing: Pacing,
}

impl Animator<'_> {
    /// Returns an `<animate>` element that changes `attribute` in `steps`, each a playback time and
    /// the value from then on.
    fn animate_attribute<V: Display>(&self, attribute: &str, steps: &[(u64, V)]) -> String {
        let duration = self.pacing.duration();
        let mut values = String::new();
        let mut times = String::new();
        for (index, (at, value)) in steps.iter().enumerate() {
            // Skip a step that the next one replaces at once, or that lies beyond the end.
            if steps.get(index + 1).is_some_and(|(next, _)| next == at) || *at >= duration {
                continue;
            }
            let separator = if times.is_empty() { "" } else { ";" };
            let key_time = if times.is_empty() { 0.0 } else { *at as f64 / duration as f64 };
            let _ = write!(values, "{separator}{value}");
            let _ = write!(times, "{separator}{key_time:.5}");
        }
        format!(
            "<animate attributeName=\"{attribute}\" calcMode=\"discrete\" values=\"{values}\" \
             keyTimes=\"{times}\" dur=\"{duration}ms\" repeatCount=\"indefinite\"/>"
        )
    }

    /// Returns an `<animate>` element that shows its parent from playback time `from` to `until`.
    fn show_between(&self, from: u64, until: u64) -> String {
        self.animate_attribute("opacity", &[(0, 0), (from, 1), (until, 0)])
    }

    /// Renders each distinct status text in `states` once, visible only while it is current. Each
    /// state is a simulated time and the status text from then on.
    ///
    /// `opacity_attribute` is the attribute to animate. `render` builds the element from the
    /// escaped text and its `<animate>` child.
    fn animate_status(
        &self,
        opacity_attribute: &str,
        states: &[(u64, &str)],
        render: impl Fn(String, String) -> String,
    ) -> String {
        let labels: CompactSet<_> = states.iter().map(|(_, label)| *label).collect();
        let labels = labels.into_iter().filter(|label| !label.is_empty());
        let visibility = |label: &str| {
            let visibility_changes = states
                .iter()
                .map(|(at, current)| (self.pacing.playback_time(*at), u8::from(*current == label)));
            let mut steps: Vec<_> = std::iter::once((0, 0)).chain(visibility_changes).collect();
            steps.dedup_by(|next, previous| next.1 == previous.1);
            self.animate_attribute(opacity_attribute, &steps)
        };
        labels.map(|label| render(escape_xml(label), visibility(label))).collect()
    }

    /// Renders the transfer at `index` as a token that moves along its route: a labelled pill for a
    /// message, or a sheet of paper with the job number for a fax.
    fn render_transfer(&self, map: &MapLayout, index: usize) -> String {
        let transfer = &self.recording.transfers[index];
        let route = map.route(transfer.endpoints, transfer.via_pstn);
        let [from, until] = [transfer.start, transfer.end].map(|at| self.pacing.playback_time(at));
        let until = until.max(from + MIN_TRANSIT_MS).min(self.pacing.duration() - 1);
        if route.is_empty() || from >= until {
            return String::new();
        }
        let path: Vec<_> = route.iter().map(|[x, y]| format!("{x} {y}")).collect();
        let duration = self.pacing.duration();
        let [start_key, end_key] = [from, until].map(|at| at as f64 / duration as f64);
        let class = if transfer.via_pstn { "token pstn" } else { "token lan" };
        let shape = if let Some(label) = &transfer.label {
            let width = 14 + 7 * crate::report::format::display_width(label) as i32;
            let left = -width / 2;
            format!(
                "<rect x=\"{left}\" y=\"-11\" width=\"{width}\" height=\"22\" rx=\"11\"/><text y=\"4\">{}</text>",
                escape_xml(label)
            )
        } else {
            let job = transfer.job.map_or(String::new(), |job| job.to_string());
            format!("<path d=\"M-11-14H5L11-8V14H-11Z\"/><text y=\"5\">{job}</text>")
        };
        format!(
            "<g class=\"{class}\" opacity=\"0\">{shape}{}<animateMotion path=\"M{}\" calcMode=\"linear\" \
             keyPoints=\"0;0;1;1\" keyTimes=\"0;{start_key:.5};{end_key:.5};1\" dur=\"{duration}ms\" \
             repeatCount=\"indefinite\"/></g>",
            self.show_between(from, until),
            path.join("L"),
        )
    }

    /// Renders the captions below the map. Captions with the same time are shown together.
    fn render_captions(&self, [left, top]: Point) -> String {
        let captions =
            self.recording.captions.iter().filter(|caption| caption.kind != CaptionKind::Detail);
        let captions: Vec<_> = captions.collect();
        let groups: Vec<_> = captions.chunk_by(|a, b| a.at == b.at).collect();
        let mut svg = String::new();
        for (index, group) in groups.iter().enumerate() {
            let until = groups
                .get(index + 1)
                .map_or(u64::MAX, |next| self.pacing.playback_time(next[0].at));
            let sentences: Vec<_> = group.iter().map(|caption| caption.text.as_str()).collect();
            let elapsed = precise_span(group[0].at as f64 / 1e3);
            let _ = write!(
                svg,
                "<g opacity=\"0\">{}<text class=\"s\" x=\"{left}\" y=\"{top}\">after {elapsed}</text>",
                self.show_between(self.pacing.playback_time(group[0].at), until)
            );
            for (index, line) in
                wrap(&sentences.join(" "), CAPTION_COLUMNS).iter().take(3).enumerate()
            {
                let y = top + 18 + 17 * index as i32;
                let _ = write!(
                    svg,
                    "<text font-size=\"14\" x=\"{left}\" y=\"{y}\">{}</text>",
                    escape_xml(line)
                );
            }
            svg.push_str("</g>");
        }
        svg
    }

    /// Returns the width of `server`'s bar for busy lines, or for disk usage if `is_disk` is
    /// set. Also returns the child element that animates the bar, if any. `full_width` is the width
    /// at full utilisation.
    pub(super) fn usage_bar(&self, server: usize, is_disk: bool, full_width: i32) -> (i32, String) {
        let config = &self.recording.network.servers[server];
        let capacity = if is_disk { config.disk } else { config.lines.into() };
        let steps = self.recording.server_states[server].iter().map(|state| {
            let used = if is_disk { state.stored_bytes } else { state.busy_lines.into() };
            let width = full_width as u64 * used / capacity.max(1);
            (self.pacing.playback_time(state.at), width)
        });
        let mut steps: Vec<_> = steps.collect();
        steps.dedup_by(|next, previous| next.1 == previous.1);
        // The bar starts empty, and is animated only if it has at least two different widths.
        (0, if steps.len() < 2 { String::new() } else { self.animate_attribute("width", &steps) })
    }

    /// Returns the status text of `server`, at the given position.
    pub(super) fn server_status(&self, server: usize, [x, y]: Point) -> String {
        let states =
            self.recording.server_states[server].iter().map(|state| (state.at, &*state.status));
        self.animate_status("opacity", &states.collect::<Vec<_>>(), |status, animation| {
            format!(
                "<text class=\"b\" opacity=\"0\" x=\"{x}\" y=\"{y}\">{status}{animation}</text>"
            )
        })
    }

    /// Returns the status text that follows the name of a link. `index` counts the LANs first, then
    /// the bridges.
    pub(super) fn link_status(&self, index: usize) -> String {
        self.animate_status(
            "fill-opacity",
            &self.recording.link_states[index],
            |status, animation| {
                format!("<tspan class=\"b\" fill-opacity=\"0\"> {status}{animation}</tspan>")
            },
        )
    }

    /// Returns the child elements that mark the drawn segment of `lan` while it is congested.
    pub(super) fn congestion_elements(&self, lan: usize) -> String {
        let states = &self.recording.link_states[lan];
        // Any abnormal status of the LAN is drawn as congestion: a thick, dashed line.
        let congestion =
            states.iter().map(|(at, status)| (self.pacing.playback_time(*at), !status.is_empty()));
        let steps: Vec<_> = std::iter::once((0, false)).chain(congestion).collect();
        if steps.len() == 1 {
            return String::new();
        }
        let steps_with_values = |normal: &'static str, congested: &'static str| -> Vec<_> {
            steps
                .iter()
                .map(|(at, is_congested)| (*at, if *is_congested { congested } else { normal }))
                .collect()
        };
        self.animate_attribute("stroke-dasharray", &steps_with_values("2000 0", "4 4"))
            + &self.animate_attribute("stroke-width", &steps_with_values("5", "9"))
    }
}

/// Renders `recording` as an animated SVG. Returns `None` if it has more than [`MAX_TRANSFERS`]
/// transfers.
pub(crate) fn render_animated_svg(recording: &Recording<'_>) -> Option<String> {
    if recording.transfers.len() > MAX_TRANSFERS {
        return None;
    }
    let map = MapLayout::new(&recording.network, MAX_MAP_WIDTH);
    let animator = Animator { recording, pacing: Pacing::new(recording) };
    let width = map.size[0];
    let height = map.size[1] + CAPTION_HEIGHT;
    let tokens: String =
        (0..recording.transfers.len()).map(|index| animator.render_transfer(&map, index)).collect();
    let captions = animator.render_captions([20, map.size[1] + 10]);
    let progress_bar = html! {
        rect.f.work y=(height - 3) width="0" height="3" {
            animate attributeName="width" values={ "0;" (width) } dur={ (animator.pacing.duration()) "ms" } repeatCount="indefinite" {}
        }
    };
    let body = Html::from_already_escaped(
        render_map(&recording.network, &map, &animator)
            + &tokens
            + &captions
            + &progress_bar.into_string(),
    );
    let chart = SvgChart {
        title: recording.title.to_owned(),
        alt_text: recording.title.to_owned(),
        legend: map_legend(),
        width: Some(width),
        height,
        body,
        values: Vec::new(),
    };
    Some(chart.to_svg(Size::SCREEN))
}
