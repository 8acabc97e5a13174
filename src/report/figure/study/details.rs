//! The charts of a study that need more than its metrics: the load of each server, the percentiles of
//! the delivery time, and the backlog of the first run.

use super::{Placement, Plot, StudyCharts, row_values, with_bounds};
use crate::base::ordering::StableSort as _;
use crate::base::words::{capitalise, join_truncated};
use crate::record::alternatives::Dimension;
use crate::record::load_balance::{AlternativeLoad, ServerLoad};
use crate::record::metrics::percentile_family;
use crate::record::run_details::{FirstRun, PERCENTILES};
use crate::report::chart::series::{OWN_STYLE, PEER_STYLE};
use crate::report::figure::backlog_cells::{Backlog, BacklogCells};
use crate::report::figure::grid::{ColumnHeading, Grid};
use crate::report::figure::over_time::{TimeAxis, time_ticks};
use crate::report::figure::row_plot::{Marks, Row, RowPlot};
use crate::report::file_names::{DELIVERY_TIME_CHART, FIRST_RUN_CHART, SERVER_LOAD_CHART};
use crate::report::format::short_span;
use crate::report::metric_labels::metric_title;
use crate::report::model::{Number, PlottedValue, Unit};
use crate::report::outage::picture::{OutagePicture, PicturedRun};
use crate::report::page::load_balance;
use crate::report::study::measures::Measure;

impl<'a> StudyCharts<'a> {
    pub(in crate::report) fn load_balance(&self) -> Option<Plot> {
        let study = self.study;
        let loads = &self.details.loads;
        let largest_site = loads.iter().max_by_key(|load| load.servers.len())?;
        let mut servers = loads.iter().flat_map(|load| &load.servers);
        let is_split = servers.any(|server| server.for_peers > Some(0.0));
        let mut rows = Vec::new();
        let mut values = Vec::new();
        let order = study.sole_ranking().map(|ranking| ranking.order(study.table));
        let mut loads: Vec<_> = loads.iter().collect();
        loads.stable_sort_by_key(|load| {
            order.iter().flatten().position(|member| *member == load.alternative)
        });
        for AlternativeLoad { alternative, servers } in loads {
            let group = &study.ranking_of_policies(alternative.variation).group;
            let heading = match study.series() {
                Dimension::Policy => study.name(group, *alternative) + &study.condition(group),
                Dimension::Variation => study.variation_name(alternative.variation).to_owned(),
            };
            values.extend(load_balance::values(&heading, servers));
            for server in load_balance::shown(servers) {
                rows.push(Row { heading: heading.clone(), style: OWN_STYLE, ..load_row(server) });
            }
        }
        let legend: &[_] =
            if is_split { &[(OWN_STYLE, "own faxes"), (PEER_STYLE, "for peers")] } else { &[] };
        let plot = RowPlot {
            size: self.size,
            alt_text: load_balance::ALT_TEXT,
            x_title: if self.placement == Placement::File { "Mean line utilisation" } else { "" },
            marks: Marks::Bars { legend },
            rows: &rows,
        };
        Some(Plot {
            name: SERVER_LOAD_CHART.to_owned(),
            title: load_balance::title(&largest_site.servers),
            caption: "Mean line utilisation.",
            values,
            parts: plot.draw_parts(),
        })
    }

    pub(in crate::report) fn percentiles(&self) -> Option<Plot> {
        let study = self.study;
        let percentiles = self.details.percentiles.as_ref()?;
        let metric = percentiles.metric;
        let name = self.metric_name(metric);
        let unit = study.display_unit(metric);
        let ranking = study.detailed(study.subject);
        let group = &ranking.group;
        let order = ranking.order(study.table);
        let mut alternatives: Vec<_> = percentiles.means.iter().collect();
        alternatives
            .stable_sort_by_key(|(member, _)| order.iter().position(|other| other == member));
        let mut rows = Vec::new();
        for (member, means) in alternatives {
            let mark = if study.table.left_out(member.at(metric)).is_some() { "*" } else { "" };
            for (percent, mean) in PERCENTILES.iter().zip(means) {
                rows.push(Row {
                    heading: study.name(group, *member),
                    name: format!("{percent} % within"),
                    style: self.style(group, *member),
                    value: Some(
                        with_bounds(mean.value, mean.interval, unit).map(|time| time.max(0.0)),
                    ),
                    annotation: format!(
                        "{}{mark}",
                        study.number(Measure::mean(metric), mean.value)
                    ),
                    is_minor: !name.ends_with(&percent.to_string()),
                    ..Row::default()
                });
            }
        }
        let mean_title = metric_title(&format!("{}.mean", percentile_family(name)?));
        let title = capitalise(mean_title.trim_start_matches("mean "));
        let quantity = if self.placement == Placement::File { &title } else { "" };
        let plot = RowPlot {
            size: self.size,
            alt_text: &title,
            x_title: &self.with_partial_note(quantity, metric),
            marks: Marks::Bars { legend: &[] },
            rows: &rows,
        };
        Some(Plot {
            name: DELIVERY_TIME_CHART.to_owned(),
            parts: plot.draw_parts(),
            title,
            caption: self.means_caption(metric),
            values: row_values(&rows, unit, Unit::Seconds),
        })
    }

    /// Returns the picture of the worst outage in the first runs, which it shows from the best alternative down.
    pub(crate) fn outage_picture(&self) -> Option<OutagePicture<'a>> {
        let ranking = self.study.detailed(self.study.subject);
        let mut runs = Vec::new();
        for member in ranking.order(self.study.table) {
            if let Some(run) = self.details.first_runs.iter().find(|run| run.alternative == member)
            {
                runs.push(PicturedRun {
                    name: self.study.name(&ranking.group, member),
                    summary: self.study.policy_summary(&ranking.group, member),
                    course: &run.outage_course,
                });
            }
        }
        OutagePicture::of(runs)
    }

    pub(in crate::report) fn first_run(&self) -> Option<Plot> {
        let study = self.study;
        let ranking = study.detailed(study.subject);
        let group = &ranking.group;
        let order = ranking.order(study.table);
        let mut runs: Vec<_> = self.details.first_runs.iter().collect();
        runs.stable_sort_by_key(|run| order.iter().position(|member| *member == run.alternative));
        let first = *runs.first()?;
        let mut axis = TimeAxis { from: f64::INFINITY, until: 0.0, start: Some(first.start) };
        let mut names = Vec::new();
        let mut backlogs = Vec::new();
        let mut values = Vec::new();
        for run in &runs {
            let from = run.measured.from.as_secs_f64();
            let until = run.measured.until.as_secs_f64();
            axis.from = axis.from.min(from);
            axis.until = axis.until.max(until);
            if run.start != first.start {
                axis.start = None;
            }
            let name = names.push_mut(study.name(group, run.alternative));
            values.extend(PlottedValue::over_time(
                name,
                "waiting faxes",
                &run.backlog,
                Unit::Count,
                [from, until],
            ));
            let outages = run
                .outages
                .iter()
                .map(|outage| [outage.from, outage.until.unwrap_or(until)])
                .collect();
            backlogs.push(vec![Some(Backlog { from, until, means: &run.backlog, outages })]);
        }
        let cells = BacklogCells {
            backlogs,
            period: [axis.from, axis.until],
            ticks: time_ticks(axis, if self.size.is_narrow() { 5.0 } else { 12.0 }),
            cell_height: if runs.len() > 3 { 44 } else { 64 },
        };
        let interval = short_span((axis.until - axis.from) / first.backlog.len() as f64);
        let title = format!("Waiting faxes in the first run{}", study.condition(group));
        let grid = Grid {
            size: self.size,
            alt_text: &title,
            columns: &[ColumnHeading::default()],
            row_names: &names,
            note: &format!(
                "Waiting faxes (0 to {}), averaged over {interval}{}",
                cells.scale(),
                describe_shading(&runs)
            ),
            cells: &cells,
        };
        Some(Plot {
            name: FIRST_RUN_CHART.to_owned(),
            parts: grid.draw_parts(),
            title,
            caption: "One example, with the same random numbers for each alternative. Rejected and lost faxes do not wait.",
            values,
        })
    }
}

/// Names the first parts whose outages are shaded in `runs`, after a semicolon.
fn describe_shading(runs: &[&FirstRun]) -> String {
    const MAX_NAMED: usize = 4;
    let mut parts = Vec::new();
    for run in runs {
        let from = run.measured.from.as_secs_f64();
        for outage in
            run.outages.iter().filter(|outage| outage.until.is_none_or(|until| until > from))
        {
            let part = match outage.what {
                "modem" | "disk" | "line" | "drain" | "imaging" | "slow imaging" => {
                    format!("{} {}", outage.of, outage.what)
                }
                _ => outage.of.clone(),
            };
            if !parts.contains(&part) {
                parts.push(part);
            }
        }
    }
    if parts.is_empty() {
        String::new()
    } else {
        format!("; shaded: outages of {}", join_truncated(parts, MAX_NAMED))
    }
}

fn load_row(server: &ServerLoad) -> Row {
    let mut row = Row {
        name: server.name.clone(),
        value: Some([server.line_utilisation; 3]),
        annotation: Number::fraction(server.line_utilisation).to_string(),
        note: format!("{} faxes", Number::count(server.faxes)),
        ..Row::default()
    };
    if let Some(for_peers) = server.for_peers.filter(|faxes| *faxes > 0.0) {
        row.peer_share = for_peers / server.faxes;
        row.note = format!("{}, {} for peers", row.note, Number::count(for_peers));
    }
    row
}
