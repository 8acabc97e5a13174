//! Turns the options of a plan into the keys to size. Nothing after this looks at the kind of request.

use super::PlanRequest;
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::monitor::Monitor;
use crate::base::ordering::StableSort as _;
use crate::scenario::{Axis, LoadedScenario, unquote};
use crate::sizing::capacity::SearchAxis;
use crate::sizing::capacity::candidates::Candidates;
use crate::sizing::capacity::resource::SizedResource;
use crate::sizing::cases::situations;
use crate::sizing::results::design::EquipmentPrices;
use crate::sizing::results::plan::{Condition, Listing, Plan};

/// The most designs in one search. Few are simulated, but the search keeps track of all.
const MAX_DESIGNS: usize = 100_000;

/// The site and the keys that a plan sizes.
pub(super) struct Question {
    /// The site, with a length that covers all its situations.
    pub(super) site: LoadedScenario,
    /// The keys of `--choose`, or else the lines or channels, unless the servers differ.
    pub(super) axes: Vec<SearchAxis>,
    /// Set if one number of lines or channels is sized.
    pub(super) resource: Option<SizedResource>,
    /// Those of the command, completed by those of the file.
    pub(super) prices: Option<EquipmentPrices>,
    pub(super) listing: Listing,
}

impl Question {
    pub(super) fn new(
        request: &PlanRequest,
        loaded: &LoadedScenario,
        monitor: &dyn Monitor,
    ) -> Result<Self, AnalysisError> {
        let chosen = parse_axes(request, loaded, monitor)?;
        monitor.notes_for_choices(loaded, &ends_of(&chosen));
        let mut variants = situations::overrides_of(&request.also);
        variants.extend(ends_of(&chosen));
        let site = loaded.with_length_of(&variants)?;
        let resource = match &chosen[..] {
            [] => Some(SizedResource::from_scenario(&site.scenario)),
            [axis] => SizedResource::from_axis(&site, axis),
            _ => None,
        };
        let has_own_prices = request.equipment_prices.is_some();
        let listing = match chosen.len() {
            0 if has_own_prices => {
                return Err(invalid(
                    "prices need designs to compare; add --choose for each value that may change, such as \
                     --choose fax.count=2..6 --choose fax.lines=1..20",
                ));
            }
            0 => Listing::Situations,
            1 if request.also.is_empty() && !has_own_prices && request.loss_prices.is_none() => {
                Listing::Search
            }
            1 if resource.is_some() && !has_own_prices => Listing::Situations,
            _ => Listing::Designs,
        };
        let mut axes: Vec<_> = chosen.into_iter().map(SearchAxis::chosen).collect();
        if let (true, Some(resource)) = (axes.is_empty(), &resource) {
            axes.extend(SearchAxis::of_resource(
                &site,
                resource,
                situations::highest_growth(&request.also),
            ));
        }
        let given = request.equipment_prices.unwrap_or_default();
        let file = &site.scenario.design;
        let prices = EquipmentPrices {
            server: given.server.or(file.server_cost),
            line: given.line.or(file.line_cost),
            channel: given.channel.or(file.channel_cost),
        };
        let prices = (prices != EquipmentPrices::default()).then_some(prices);
        let question = Self { site, axes, resource, prices, listing };
        if request.loss_prices.is_some() {
            question.check_loss_prices()?;
        }
        Ok(question)
    }

    fn check_loss_prices(&self) -> Result<(), AnalysisError> {
        match (&self.axes[..], &self.resource) {
            ([], _) => Err(invalid(format_args!(
                "--lost-fax-cost weighs one number of lines, but the servers differ; name one, as in --choose {}.lines=1..20",
                self.site.scenario.servers[0].name
            ))),
            ([axis, ..], None) => Err(invalid(format_args!(
                "--lost-fax-cost can size only lines or channels, not {}",
                axis.path
            ))),
            ([axis, ..], _) if axis.values.len() < 2 => Err(invalid(format_args!(
                "--choose {}: costs need several values to compare",
                axis.path
            ))),
            _ => Ok(()),
        }
    }
}

/// Checks the ends of the chosen ranges in each row of `plan`, or else the site as it is, before anything is
/// simulated. If prices rank the designs, every kind of item in which they differ must have one.
pub(super) fn validate(candidates: Candidates<'_>, plan: &Plan) -> Result<(), AnalysisError> {
    let mut ends = [Vec::new(), Vec::new()];
    if !plan.chosen.is_empty() {
        ends = [vec![0; plan.chosen.len()], candidates.largest()]
            .map(|point| candidates.options(&point));
    }
    if let ([axis], [_]) = (candidates.axes, &plan.chosen[..]) {
        for value in &axis.values {
            candidates.load(&axis.options(value))?;
        }
    }
    for end in &ends {
        for row in plan.rows.iter().filter(|row| row.condition >= Condition::AsWritten) {
            candidates.situations(end, row.condition)?;
        }
    }
    let smallest = candidates.load(&ends[0])?.scenario;
    let largest = candidates.load(&ends[1])?.scenario;
    if [&smallest, &largest]
        .iter()
        .all(|scenario| scenario.expected_faxes_in(scenario.measured_window()) <= 0.0)
    {
        return Err(AnalysisError::vacuous(
            "the scenario has no traffic, so there is nothing to size",
        ));
    }
    let (Some(prices), Listing::Designs) = (plan.prices, plan.listing) else {
        return Ok(());
    };
    let items =
        prices.items(smallest.equipment()).into_iter().zip(prices.items(largest.equipment()));
    for ((noun, least, price), (_, most, _)) in items {
        if least != most && price.is_none() {
            return Err(invalid(format_args!(
                "the designs differ in their number of {noun}s; give a price with --{noun}-cost, or 0 if they are free"
            )));
        }
    }
    Ok(())
}

fn parse_axes(
    request: &PlanRequest,
    site: &LoadedScenario,
    monitor: &dyn Monitor,
) -> Result<Vec<Axis>, AnalysisError> {
    let mut ranges: Vec<Axis> = Vec::new();
    for text in &request.choose {
        let axis = Axis::parse(text)
            .map_err(|message| invalid(format_args!("--choose {text}: {message}")))?;
        if ranges.iter().any(|earlier| earlier.path == axis.path) {
            return Err(invalid(format_args!("--choose {} is given twice; keep one", axis.path)));
        }
        ranges.push(axis);
    }
    let chooses_reservation = ranges.iter().any(|axis| axis.path.ends_with("-only"));
    let is_grid = ranges.len() > 1;
    for axis in &mut ranges {
        let resource = SizedResource::from_axis(site, axis);
        if is_grid || resource.is_some() {
            sort_numbers(axis);
        }
        if let Some(resource) = resource
            && !chooses_reservation
        {
            skip_sizes_below_reservation(axis, &resource, site, monitor);
        }
    }
    let designs =
        ranges.iter().fold(1_usize, |count, axis| count.saturating_mul(axis.values.len()));
    if designs > MAX_DESIGNS {
        return Err(invalid(format_args!(
            "the --choose options make more than {MAX_DESIGNS} designs; narrow a range, or give it a step as in 10..100:5"
        )));
    }
    Ok(ranges)
}

/// Sorts the values of `axis` and removes duplicates, if all are plain numbers. Other values stay in the order given.
fn sort_numbers(axis: &mut Axis) {
    let number = |value: &String| unquote(value).parse::<f64>().ok();
    if axis.values.iter().all(|value| number(value).is_some()) {
        let key = |value: &String| number(value).unwrap_or_default();
        axis.values.stable_sort_by(|a, b| key(a).total_cmp(&key(b)));
        axis.values.dedup();
    }
}

/// Drops the numbers of lines or channels that are fewer than the file reserves, unless that leaves none.
fn skip_sizes_below_reservation(
    axis: &mut Axis,
    resource: &SizedResource,
    site: &LoadedScenario,
    monitor: &dyn Monitor,
) {
    let least = resource.min_capacity(&site.scenario);
    let mut valid = axis.values.clone();
    valid.retain(|value| !unquote(value).parse().is_ok_and(|size| (1..least).contains(&size)));
    if !valid.is_empty() && valid != axis.values {
        monitor.note(&format!(
            "--choose {} starts at {least}, because the file reserves so many {}",
            axis.path,
            resource.noun()
        ));
        axis.values = valid;
    }
}

/// Returns the overrides that choose the first value of every range, and those for the last.
fn ends_of(ranges: &[Axis]) -> [Vec<String>; 2] {
    let mut ends = [Vec::new(), Vec::new()];
    for Axis { path, values } in ranges {
        ends[0].extend(values.first().map(|value| format!("{path}={value}")));
        ends[1].extend(values.last().map(|value| format!("{path}={value}")));
    }
    ends
}
