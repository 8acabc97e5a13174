//! Searches the values of the sized keys. One key is bisected in each row, from Erlang's estimate. Several are
//! searched in all rows together, along the `frontier` of their grid.

use super::candidates::{CandidateError, Point};
use super::frontier::{self, CostFn};
use super::guided_search::{self, Pass};
use super::judging::PlanJudge;
use super::search::Search;
use super::staffing::Staffing;
use super::trial::Evaluation;
use super::{contention, effort, formula};
use crate::record::sizing::TargetVerdict;
use crate::sizing::results::capacity::{Assessment, FormulaEstimate};
use crate::sizing::results::plan::{Choice, Condition, Needed, Plan, Row, Sizes};

/// The result of a search along one key, as indices of its values.
#[derive(Clone, Copy, Default)]
struct Bounds {
    enough: Option<usize>,
    too_small: Option<usize>,
}

impl<E: From<CandidateError>> PlanJudge<'_, '_, E> {
    /// Returns the sizes that meet the targets in all rows of `plan`. With one key, each row gets its own too.
    pub(crate) fn search(&mut self, plan: &mut Plan) -> Result<Sizes, E> {
        match self.candidates.axes {
            [] => Ok(Sizes::default()),
            [_] => self.search_along_key(plan),
            _ => self.search_grid(plan),
        }
    }

    fn search_along_key(&mut self, plan: &mut Plan) -> Result<Sizes, E> {
        let mut overall = Bounds { enough: Some(0), too_small: None };
        let mut earlier: Option<Row> = None;
        for row in plan.rows.iter_mut().filter(|row| row.has_traffic()) {
            let bounds = self.search_row(row, earlier.as_ref(), &mut plan.caveats)?;
            earlier.get_or_insert_with(|| row.clone());
            if row.is_required() {
                overall.enough = overall.enough.zip(bounds.enough).map(|(all, own)| all.max(own));
                overall.too_small = overall.too_small.max(bounds.too_small);
            }
        }
        let verdict_at = |index: usize| match overall {
            Bounds { enough: Some(enough), .. } if index >= enough => TargetVerdict::Yes,
            Bounds { too_small: Some(too_small), .. } if index <= too_small => TargetVerdict::No,
            _ => TargetVerdict::Undecided,
        };
        let mut sizes = Sizes {
            needed: Some(self.needed(overall, None)),
            candidates: self.candidates.count(),
            ..Sizes::default()
        };
        for index in 0..sizes.candidates {
            let design = self.candidates.options(&[index]);
            if self.tried.iter().any(|tried| tried.design == design) {
                sizes.tried.push(self.choice(&[index], verdict_at(index))?);
            }
        }
        let Some(enough) = overall.enough else {
            let largest = self.candidates.largest();
            sizes.largest = Some(self.choice(&largest, verdict_at(largest[0]))?);
            return Ok(sizes);
        };
        sizes.enough.push(self.choice(&[enough], TargetVerdict::Yes)?);
        for index in overall.too_small.map_or(0, |index| index + 1)..enough {
            sizes.undecided.push(self.choice(&[index], TargetVerdict::Undecided)?);
        }
        Ok(sizes)
    }

    /// Finds the least value of the only key in `row` alone.
    pub(crate) fn size_row(&mut self, row: &mut Row, caveats: &mut Vec<String>) -> Result<(), E> {
        self.search_row(row, None, caveats).map(drop)
    }

    /// The result of an `earlier` row guides the search.
    fn search_row(
        &mut self,
        row: &mut Row,
        earlier: Option<&Row>,
        caveats: &mut Vec<String>,
    ) -> Result<Bounds, E> {
        let condition = row.condition;
        let present = self.present_index().zip(row.now.as_ref());
        let indices = self.indices_to_try(present.map(|(index, _)| index));
        let mut search = Search::among(indices.len());
        if let Some((index, now)) = present {
            self.record(self.candidates.options(&[index]), condition, now);
            search.record(indices.partition_point(|&other| other < index), now.verdict);
        }
        let guess = self.first_guess(row, earlier)?;
        let start = indices.partition_point(|&index| index < guess).min(indices.len() - 1);
        let search = guided_search::run(&search, start, &mut |position, pass, search| {
            let enough = search.best_so_far().filter(|_| pass == Pass::Confirm);
            let purpose = self.describe_progress(enough.map(|position| indices[position]));
            let design = self.candidates.options(&[indices[position]]);
            Ok::<_, E>(self.evaluate(&design, condition, pass, &purpose)?.verdict)
        })?;
        let mut bounds = Bounds {
            enough: search.answer().map(|position| indices[position]),
            too_small: search.last_miss().map(|position| indices[position]),
        };
        if bounds.enough.is_none()
            && let Some(ceiling) = self.find_ceiling(&[condition], caveats)?
        {
            let search = Search::among(ceiling[0] + 1).run(&mut |index, _| {
                Ok::<_, E>(self.confirm_point(&[index], &[condition])?.verdict)
            })?;
            bounds = Bounds { enough: search.answer(), too_small: search.last_miss() };
        }
        row.needed = Some(self.needed(bounds, Some(condition)));
        Ok(bounds)
    }

    /// Returns the index of the value that the site has, if that is among those of the only key.
    fn present_index(&self) -> Option<usize> {
        let scenario = &self.candidates.loaded.scenario;
        let resource =
            self.candidates.resource.filter(|sized| !sized.has_unequal_lines(scenario))?;
        self.candidates.axes[0].sizes().binary_search(&resource.capacity(scenario)).ok()
    }

    /// Returns the indices of the values that are worth trying, among them that of any `present` one.
    fn indices_to_try(&self, present: Option<usize>) -> Vec<usize> {
        let axis = &self.candidates.axes[0];
        let mut indices: Vec<_> = (0..axis.values.len()).collect();
        if self.candidates.resource.is_some() {
            let sizes = axis.sizes();
            let kept =
                effort::capacities_to_try(&self.candidates.loaded.scenario, self.limit, &sizes);
            indices.retain(|&index| {
                kept.binary_search(&sizes[index]).is_ok() || Some(index) == present
            });
        }
        indices
    }

    /// Returns the index at which the search of `row` starts: that of Erlang's estimate, of what an `earlier` row
    /// needs, or of the present size. Other keys than lines and channels start at their last value.
    fn first_guess(&self, row: &Row, earlier: Option<&Row>) -> Result<usize, E> {
        let Some(resource) = self.candidates.resource else { return Ok(usize::MAX) };
        let erlang = match &row.now {
            Some(now) if earlier.is_none() => self.formula(row.condition, now, None)?,
            _ => None,
        };
        let growth = row.now.as_ref().and_then(|now| now.kind.load_factor()).unwrap_or(1.0);
        let from_earlier = earlier.and_then(|earlier| {
            let needed: u32 = earlier.needed.as_ref()?.enough.as_ref()?.parse().ok()?;
            let staffing =
                Staffing::new(earlier.now.as_ref()?.peak_use()[0], resource.total(needed).into());
            let factor = staffing.map_or(growth, |staffing| staffing.capacity_factor(growth));
            Some((f64::from(needed) * factor).round() as u32)
        });
        let present = resource.capacity(&self.candidates.loaded.scenario);
        let size = erlang.map(|formula| formula.required).or(from_earlier).unwrap_or(present);
        Ok(self.candidates.axes[0].sizes().partition_point(|&other| other < size))
    }

    /// Returns what a formula gives for the site as it is, whose results under `condition` are `now`.
    pub(crate) fn formula(
        &self,
        condition: Condition,
        now: &Assessment,
        limiting_target: Option<usize>,
    ) -> Result<Option<FormulaEstimate>, E> {
        let Some(resource) = self.candidates.resource else { return Ok(None) };
        let situation = self.candidates.situation_like(&[], condition, &now.kind)?;
        let first_target = now.targets.iter().position(|result| result.applies);
        let target = limiting_target.or(first_target).unwrap_or(0);
        Ok(formula::analytic_estimate(&situation, resource, now, target))
    }

    fn describe_progress(&self, enough: Option<usize>) -> String {
        let axis = &self.candidates.axes[0];
        match enough {
            Some(index) => {
                format!("sizing {}, of which {} are enough so far", axis.path, axis.value(index))
            }
            None => format!("sizing {}", axis.path),
        }
    }

    /// `condition` is that of the row whose limiting target is wanted, or `None` for any.
    fn needed(&self, Bounds { enough, too_small }: Bounds, condition: Option<Condition>) -> Needed {
        let axis = &self.candidates.axes[0];
        let first_possible = too_small.map_or(0, |index| index + 1);
        let design = too_small.map(|index| self.candidates.options(&[index]));
        let mut limiting_target = None;
        for tried in &self.tried {
            if Some(&tried.design) == design.as_ref() && condition == Some(tried.condition) {
                let mut results = tried.evaluation.targets.iter();
                limiting_target = results.position(|result| result.verdict == TargetVerdict::No);
            }
        }
        Needed {
            enough: enough.map(|index| axis.value(index)),
            undecided: (first_possible..enough.unwrap_or(0))
                .map(|index| axis.value(index))
                .collect(),
            too_small: too_small.map(|index| axis.value(index)),
            limiting_target,
        }
    }

    fn confirm_point(
        &mut self,
        point: &[usize],
        conditions: &[Condition],
    ) -> Result<Evaluation, E> {
        let design = self.candidates.options(point);
        self.confirm(&design, conditions, &format!("trying {}", design.join(", ")))
    }

    /// Returns a point that meets the targets although the largest does not, if calls compete for channels.
    fn find_ceiling(
        &mut self,
        conditions: &[Condition],
        caveats: &mut Vec<String>,
    ) -> Result<Option<Point>, E> {
        let candidates = self.candidates;
        let largest = candidates.largest();
        let ceiling = contention::find_ceiling(
            &candidates.load(&candidates.options(&largest))?.scenario,
            &largest,
            &candidates.competing_axes()?,
            &mut |point| self.confirm_point(point, conditions),
        )?;
        if let Some(ceiling) = &ceiling {
            let [largest, ceiling] =
                [&largest, ceiling].map(|point| candidates.options(point).join(" and "));
            caveats.push(contention::warning(&largest, &ceiling));
        }
        Ok(ceiling)
    }

    fn search_grid(&mut self, plan: &mut Plan) -> Result<Sizes, E> {
        let candidates = self.candidates;
        let conditions: Vec<_> = plan.required_rows().map(|row| row.condition).collect();
        // Which designs are tested depends on the results, so the risk is divided among all.
        self.risk_shares = candidates.count() * conditions.len();
        let mut ceiling = candidates.largest();
        let largest_verdict = self.confirm_point(&ceiling, &conditions)?.verdict;
        if largest_verdict != TargetVerdict::Yes {
            ceiling = self.find_ceiling(&conditions, &mut plan.caveats)?.unwrap_or(ceiling);
        }
        let cost = |point: &[usize]| -> Result<f64, E> {
            let equipment = candidates.load(&candidates.options(point))?.scenario.equipment();
            Ok(plan.prices.map_or(0.0, |prices| prices.cost(equipment)))
        };
        let mut tested = Vec::new();
        let mut test = |point: &[usize]| {
            let verdict = self.confirm_point(point, &conditions)?.verdict;
            tested.push((point.to_vec(), verdict));
            Ok(verdict)
        };
        let lengths: Vec<_> = ceiling.iter().map(|index| index + 1).collect();
        let cost: Option<CostFn<'_, E>> = plan.prices.is_some().then_some(&cost);
        let frontier = frontier::search(&lengths, &mut test, cost)?;
        let mut sizes = Sizes { candidates: candidates.count(), ..Sizes::default() };
        for (point, verdict) in &tested {
            sizes.tried.push(self.choice(point, *verdict)?);
        }
        for point in &frontier.sufficient {
            sizes.enough.push(self.choice(point, TargetVerdict::Yes)?);
        }
        for point in &frontier.undecided {
            sizes.undecided.push(self.choice(point, TargetVerdict::Undecided)?);
        }
        if sizes.enough.is_empty() {
            sizes.largest = Some(self.choice(&candidates.largest(), largest_verdict)?);
        }
        Ok(sizes)
    }

    fn choice(&self, point: &[usize], verdict: TargetVerdict) -> Result<Choice, CandidateError> {
        let axes = self.candidates.axes.iter().zip(point);
        let values = axes.map(|(axis, &index)| (axis.path.clone(), axis.value(index))).collect();
        Ok(Choice { values, ..self.choice_by_part(self.candidates.options(point), verdict)? })
    }

    /// Describes the design `set`, with the size of each part as its values.
    pub(crate) fn choice_by_part(
        &self,
        set: Vec<String>,
        verdict: TargetVerdict,
    ) -> Result<Choice, CandidateError> {
        let scenario = self.candidates.load(&set)?.scenario;
        let mut evaluation = Evaluation::of_nothing();
        for tried in &self.tried {
            if tried.design == set && tried.condition != Condition::BusyDay {
                evaluation.include(tried.evaluation.clone());
            }
        }
        let parts = scenario.part_sizes().into_iter();
        Ok(Choice {
            values: parts
                .map(|part| (format!("{}.{}", part.name, part.key), part.size.to_string()))
                .collect(),
            set,
            equipment: scenario.equipment(),
            changed: scenario.sizes_that_differ(&self.candidates.loaded.scenario),
            verdict,
            targets: evaluation.targets,
            blind_spots: evaluation.blind_spots,
        })
    }
}
