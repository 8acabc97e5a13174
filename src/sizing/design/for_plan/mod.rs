//! The loop of the design search for `faxsim plan`, which adds no parts. It finds free settings, and the
//! sizes of parts that differ. The rows of the plan take the place of failures.

mod purchase;

use std::rc::Rc;
use std::slice;

use super::actions::{self, Action, without};
use super::candidate::{Candidate, Site, SizeGroup, Structure, sized_parts};
use super::changes::changed_keys;
use super::sizer::{Fit, Sizer, by_kind};
use super::{price_list, reservations, sizing};
use crate::base::ordering::StableSort as _;
use crate::record::sizing::TargetVerdict;
use crate::scenario::equipment::PartSize;
use crate::scenario::{LoadedScenario, ScenarioError};
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::design::Design;
use crate::sizing::results::proposal::{Change, ChangeKind, Item, PriceList};

/// Judges changed sites in the rows of a plan. A design is a list of `--set` options.
pub(crate) trait DesignJudge {
    type Error: From<ScenarioError>;

    /// Returns a target that `design` cannot be expected to meet, mostly from short runs.
    fn screen(&mut self, design: &[String]) -> Result<Option<TargetResult>, Self::Error>;

    /// Returns whether full runs show that `design` meets all targets. After a miss, the screening is stricter.
    fn confirm(&mut self, design: &[String]) -> Result<bool, Self::Error>;

    /// Returns whether `design` clearly leaves more faxes undelivered than the site as it is: on an ordinary day,
    /// or if an outage of the plan happens at another time.
    fn is_harmful(&mut self, design: &[String]) -> Result<bool, Self::Error>;

    /// Returns whether the search must end with the first design that is enough.
    fn is_budget_spent(&self) -> bool;
}

/// Sizes do as well as ample ones if their slack is less by at most this.
const SLACK_TOLERANCE: f64 = 0.03;

/// The sizes that a search has found.
struct SizedDesign {
    design: Candidate,
    outlook: Outlook,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Outlook {
    /// The sizes pass the screening.
    Promising,
    /// A target stays near its limit, and no larger sizes do better.
    NearLimit,
    /// The sizes are ample, and still a target is beyond its limit.
    BeyondLimit,
}

pub(crate) struct PlanDesigner<'j, J> {
    site: Site,
    judge: &'j mut J,
    prices: PriceList,
    ample_size: u32,
    /// The free actions that apply to the site, and can matter in its situations.
    free_actions: Vec<Action>,
}

impl<'j, J: DesignJudge> PlanDesigner<'j, J> {
    pub(crate) fn new(loaded: LoadedScenario, judge: &'j mut J) -> Self {
        let scenario = &loaded.scenario;
        let periods = [scenario.measured_window(), scenario.heaviest_hour()];
        let [ample_size, ..] = sizing::ample_sizes(sizing::erlang_size(scenario, &periods));
        let (_, edits) = actions::apply(&loaded, &sorted(actions::free_actions(scenario)));
        Self {
            prices: price_list(&loaded.scenario.design),
            site: Site {
                loaded,
                set: Vec::new(),
                chosen_parts: Vec::new(),
                least_new_size: 1,
                keeps_equal_sizes: true,
            },
            judge,
            ample_size,
            free_actions: edits.into_iter().map(|(action, _)| action).collect(),
        }
    }

    /// Leaves out the settings that matter only in an outage.
    pub(crate) fn assume_no_outage(&mut self) {
        use Action::{AcceptOneCopy, Delay, Failover, ServiceCheck};
        self.free_actions.retain(|action| {
            !matches!(action, AcceptOneCopy | Delay(..) | Failover | ServiceCheck)
        });
    }

    /// Returns settings and wiring with which the site meets its targets at its present size.
    pub(crate) fn free_changes(&mut self) -> Result<Option<Design>, J::Error> {
        let mut attempts = vec![self.plain_settings(), self.free_actions.clone()];
        attempts.dedup();
        let mut rejected = Vec::new();
        for settings in &attempts {
            while let Some(passing) = self.first_passing(settings)? {
                let design = self.without_needless_settings(passing)?;
                let set = options(&design);
                if rejected.contains(&set) {
                    break;
                }
                if self.is_advisable(&design)? {
                    return self.describe(&design).map(Some);
                }
                rejected.push(set);
            }
        }
        Ok(None)
    }

    /// Returns the options that enlarge the site until it meets its targets, or until more does not help.
    pub(crate) fn larger_sizes(&mut self) -> Result<Vec<String>, J::Error> {
        let structure = Structure::new(&self.site, Vec::new());
        let SizedDesign { design, outlook } = self.size(&structure, &structure.groups)?;
        if outlook == Outlook::Promising {
            for margin in [0].into_iter().chain(Candidate::MARGINS) {
                let larger = design.with_margin(&self.site, margin);
                if self.judge.confirm(&options(&larger))? {
                    return Ok(options(&self.trim(larger)?));
                }
            }
        }
        Ok(options(&design))
    }

    /// Lowers each group of a `confirmed` design for as long as short runs leave hope, and full runs confirm that.
    fn trim(&mut self, confirmed: Candidate) -> Result<Candidate, J::Error> {
        let mut current = confirmed;
        for group in &Rc::clone(&current.structure).groups {
            while current.size_of(group) > group.least && !self.judge.is_budget_spent() {
                let smaller =
                    current.resized(slice::from_ref(group), group.below(current.size_of(group)));
                if self.fit_with_slack(&smaller, Some(0.0))? != Fit::Enough
                    || !self.judge.confirm(&options(&smaller))?
                {
                    break;
                }
                current = smaller;
            }
        }
        Ok(current)
    }

    /// Returns the options that leave a sufficient site with as few channels, or else lines, as were found to be enough.
    pub(crate) fn smaller_sizes(&mut self) -> Result<Vec<String>, J::Error> {
        let item =
            if self.site.loaded.scenario.trunks.is_empty() { Item::Line } else { Item::Channel };
        let structure = Structure::new(&self.site, Vec::new());
        let own = structure.groups.iter().filter(|group| group.item == item);
        let groups: Vec<_> = own.map(|group| self.without_floor(group)).collect();
        let mut design = self.shrink(Candidate::new(&structure, 0), &groups, None)?;
        while !options(&design).is_empty() && !self.judge.confirm(&options(&design))? {
            for group in &groups {
                let size = (design.size_of(group) + 1).min(group.owned);
                design = design.resized(slice::from_ref(group), size);
            }
        }
        Ok(options(&design))
    }

    fn is_advisable(&mut self, design: &Candidate) -> Result<bool, J::Error> {
        let set = options(design);
        Ok(!self.judge.is_harmful(&set)? && self.judge.confirm(&set)?)
    }

    /// Returns the least sizes of `groups` that pass the screening. If even ample ones leave a target near its
    /// limit, returns the least that do as well. All sizes are screened with the same seeds, so short runs can
    /// compare them.
    fn size(
        &mut self,
        structure: &Rc<Structure>,
        groups: &[SizeGroup],
    ) -> Result<SizedDesign, J::Error> {
        let present = Candidate::new(structure, 0);
        let grown = self.grow(&present, groups, None)?;
        match self.judge.screen(&options(&grown))? {
            None => {
                let design = self.shrink(grown, groups, None)?;
                Ok(SizedDesign { design, outlook: Outlook::Promising })
            }
            Some(miss) if miss.verdict == TargetVerdict::No || miss.slack < 0.0 => {
                Ok(SizedDesign { design: grown, outlook: Outlook::BeyondLimit })
            }
            Some(miss) => {
                let least_slack = Some(miss.slack - SLACK_TOLERANCE);
                let grown = self.grow(&present, groups, least_slack)?;
                let design = self.shrink(grown, groups, least_slack)?;
                Ok(SizedDesign { design, outlook: Outlook::NearLimit })
            }
        }
    }

    /// Enlarges `groups` until `design` passes the screening or has any `least_slack`.
    fn grow(
        &mut self,
        design: &Candidate,
        groups: &[SizeGroup],
        least_slack: Option<f64>,
    ) -> Result<Candidate, J::Error> {
        let mut sizer = Sizer {
            kinds: by_kind(groups, &self.prices),
            ample_size: self.ample_size,
            test: &mut |candidate| self.fit_with_slack(candidate, least_slack),
        };
        sizer.grow(design)
    }

    /// Lowers `groups` while `design` passes the screening or has any `least_slack`, and the budget lasts.
    fn shrink(
        &mut self,
        design: Candidate,
        groups: &[SizeGroup],
        least_slack: Option<f64>,
    ) -> Result<Candidate, J::Error> {
        let mut sizer = Sizer {
            kinds: by_kind(groups, &self.prices),
            ample_size: self.ample_size,
            test: &mut |candidate| {
                if self.judge.is_budget_spent() {
                    return Ok(Fit::TooSmall);
                }
                self.fit_with_slack(candidate, least_slack)
            },
        };
        sizer.shrink(design)
    }

    /// Returns `group` with the sizes below the present one that are valid and can be bought.
    fn without_floor(&self, group: &SizeGroup) -> SizeGroup {
        let site = &self.site.loaded;
        let present = self.candidate(Vec::new());
        // Reservations and faults need a number of lines or channels to exist.
        let is_valid =
            |size: &u32| site.with_overrides(&present.size_options(group, *size)).is_ok();
        let mut least = (1..group.owned).find(is_valid).unwrap_or(group.owned);
        let mut listed = Vec::new();
        if let Some(sizes) = site.listed_sizes(&group.parts[0]) {
            listed.extend(sizes.iter().filter(|size| (least..group.owned).contains(size)));
            listed.push(group.owned);
            least = listed[0];
        }
        SizeGroup { least, listed, ..group.clone() }
    }

    /// Returns the free actions that leave clients, numbers and the roles of servers as they are.
    fn plain_settings(&self) -> Vec<Action> {
        use Action::{ActiveStandby, AllPeers, SharedNumber, SpreadClients};
        let mut settings = self.free_actions.clone();
        settings.retain(|action| {
            !matches!(action, ActiveStandby(_) | AllPeers | SharedNumber | SpreadClients)
        });
        settings
    }

    /// Screens `settings` alone, and then with reservations of lines, of channels, and of both.
    fn first_passing(&mut self, settings: &[Action]) -> Result<Option<Candidate>, J::Error> {
        let alone = self.candidate(settings.to_vec());
        if !settings.is_empty() && self.fit(&alone)? == Fit::Enough {
            return Ok(Some(alone));
        }
        let mut alternatives = reservations::alternatives(&self.site.loaded.scenario);
        // Reserved lines take nothing from voice calls.
        alternatives.stable_sort_by_key(|set| {
            (set.len(), matches!(set[0], Action::Reserve(Item::Channel, _)))
        });
        for alternative in alternatives {
            let Action::Reserve(item, count) = alternative[0] else { continue };
            let mut others = settings.to_vec();
            if let Some(&Action::Reserve(other_item, other_count)) = alternative.get(1) {
                others.extend(self.free_reservations(other_item, other_count));
            }
            if let Some(passing) = self.with_reservation(&others, item, count)? {
                return Ok(Some(passing));
            }
        }
        Ok(None)
    }

    /// Bisects the reservation of `item` that is added to `others`, starting at `first`.
    fn with_reservation(
        &mut self,
        others: &[Action],
        item: Item,
        first: u32,
    ) -> Result<Option<Candidate>, J::Error> {
        let parts = sized_parts(&self.site.loaded.scenario).filter(|&(_, own, _)| own == item);
        let largest = parts.map(|(.., size)| size).max().unwrap_or(0);
        let mut counts = 1..largest;
        let mut count = first.min(largest.saturating_sub(1));
        while !counts.is_empty() {
            let candidate = self.candidate([others, &self.free_reservations(item, count)].concat());
            match self.judge.screen(&options(&candidate))? {
                None => return Ok(Some(candidate)),
                Some(miss)
                    if reservations::is_too_small(item, &miss, &self.site.loaded.scenario) =>
                {
                    counts.start = count + 1;
                }
                Some(_) => counts.end = count,
            }
            count = counts.start.midpoint(counts.end);
        }
        Ok(None)
    }

    /// Returns the actions that keep `count` of `item` on each part, or as many as it can spare.
    fn free_reservations(&self, item: Item, count: u32) -> Vec<Action> {
        let scenario = &self.site.loaded.scenario;
        let mut shares = Vec::new();
        for (part, _, size) in sized_parts(scenario).filter(|&(_, own, _)| own == item) {
            let [_, outgoing] = reservations::reserved(scenario, part);
            shares.push((count.min(size.saturating_sub(outgoing.max(1))), part.owner(scenario)));
        }
        shares.stable_sort_by_key(|(share, _)| *share);
        let mut actions = Vec::new();
        for alike in shares.chunk_by(|first, next| first.0 == next.0) {
            let names = alike.iter().map(|(_, name)| (*name).to_owned()).collect();
            actions.push(Action::ReserveOn(item, alike[0].0, names));
        }
        actions
    }

    /// Drops each setting that the `passing` design can do without.
    fn without_needless_settings(&mut self, passing: Candidate) -> Result<Candidate, J::Error> {
        let mut current = passing;
        for action in current.structure.applied() {
            let others = Structure::new(&self.site, without(&current.structure.applied(), &action));
            let simpler = current.with_structure(&others);
            if !options(&simpler).is_empty() && self.fit(&simpler)? == Fit::Enough {
                current = simpler;
            }
        }
        Ok(current)
    }

    fn candidate(&self, actions: Vec<Action>) -> Candidate {
        Candidate::new(&Structure::new(&self.site, actions), 0)
    }

    fn fit(&mut self, candidate: &Candidate) -> Result<Fit, J::Error> {
        self.fit_with_slack(candidate, None)
    }

    /// Also accepts a target that fails the screening, if it has any `least_slack`.
    fn fit_with_slack(
        &mut self,
        candidate: &Candidate,
        least_slack: Option<f64>,
    ) -> Result<Fit, J::Error> {
        Ok(match self.judge.screen(&options(candidate))? {
            None => Fit::Enough,
            Some(miss) if least_slack.is_some_and(|least| miss.slack >= least) => Fit::Enough,
            Some(miss) if miss.is_of_voice() => Fit::BlocksVoice,
            Some(_) => Fit::TooSmall,
        })
    }

    fn describe(&self, design: &Candidate) -> Result<Design, J::Error> {
        let site = &self.site.loaded;
        let set = options(design);
        let new_site = site.with_overrides(&set)?;
        let mut changes = Vec::new();
        for (_, edit) in &design.structure.edits {
            let keys = changed_keys(&edit.set, site, &new_site);
            changes.push(Change { keys, ..Change::without_reason(edit.kind.clone()) });
        }
        let resized = new_site.scenario.sizes_that_differ(&site.scenario);
        changes.extend(resizing_changes(&site.scenario.part_sizes(), &resized));
        // A reservation may need the lines or channels that are bought.
        changes.stable_sort_by_key(|change| matches!(change.kind, ChangeKind::Reserved { .. }));
        Ok(Design { changes, set })
    }
}

/// Returns the changes that give some of the `present` parts the sizes in `resized`. Parts that are alike share one.
pub(crate) fn resizing_changes(present: &[PartSize], resized: &[PartSize]) -> Vec<Change> {
    let mut groups: Vec<((Item, u32, u32), Vec<String>)> = Vec::new();
    for PartSize { name, key, size } in resized {
        let item = if *key == "lines" { Item::Line } else { Item::Channel };
        let from = present.iter().find(|part| part.name == *name).map_or(0, |part| part.size);
        match groups.iter_mut().find(|(sizes, _)| *sizes == (item, from, *size)) {
            Some((_, parts)) => parts.push(name.clone()),
            None => groups.push(((item, from, *size), vec![name.clone()])),
        }
    }
    let kinds = groups.into_iter().map(|((item, from, to), parts)| ChangeKind::Capacity {
        item,
        parts,
        from,
        to,
    });
    kinds.map(Change::without_reason).collect()
}

fn sorted(mut actions: Vec<Action>) -> Vec<Action> {
    actions.stable_sort();
    actions
}

/// Like [`Candidate::options`], but also with the parts that have become smaller.
fn options(candidate: &Candidate) -> Vec<String> {
    let mut set = candidate.options();
    for group in &candidate.structure.groups {
        let size = candidate.size_of(group);
        if size < group.owned {
            set.extend(candidate.size_options(group, size));
        }
    }
    set
}
