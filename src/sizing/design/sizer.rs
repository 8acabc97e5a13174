//! Grows the parts of a design until a test passes, and then shrinks them for as long as it does. Proposals
//! and plans differ only in that test.

use std::slice;

use super::candidate::{Candidate, SizeGroup};
use crate::base::ordering::StableSort as _;
use crate::sizing::results::proposal::{Item, PriceList};

/// The steps by which a design grows, each in tenths of the largest part of its kind. Ample sizes follow.
const GROWTH_TENTHS: [u32; 6] = [1, 2, 4, 6, 10, 10];

/// The result of testing the sizes of a design.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fit {
    Enough,
    TooSmall,
    /// Voice calls need more channels. More lines would only let faxes take those too.
    BlocksVoice,
}

pub(super) struct Sizer<'t, E> {
    /// The groups that may change, [by kind](by_kind).
    pub(super) kinds: Vec<Vec<SizeGroup>>,
    pub(super) ample_size: u32,
    pub(super) test: &'t mut dyn FnMut(&Candidate) -> Result<Fit, E>,
}

/// Returns the `groups` of servers and those of trunks, the dearer kind first. A kind may be missing.
pub(super) fn by_kind(groups: &[SizeGroup], prices: &PriceList) -> Vec<Vec<SizeGroup>> {
    let mut items = [Item::Channel, Item::Line];
    items.stable_sort_by(|&a, &b| prices.of(b).total_cmp(&prices.of(a)));
    let mut kinds = Vec::new();
    for item in items {
        let mut own = groups.to_vec();
        own.retain(|group| group.item == item);
        if !own.is_empty() {
            kinds.push(own);
        }
    }
    kinds
}

impl<E> Sizer<'_, E> {
    /// Enlarges all parts of `design` by growing steps, until it passes or has ample sizes. More lines alone
    /// would let a batch take the channels of callers.
    pub(super) fn grow(&mut self, design: &Candidate) -> Result<Candidate, E> {
        let mut grown = design.clone();
        let mut fit = Fit::TooSmall;
        for tenths in GROWTH_TENTHS {
            fit = (self.test)(&grown)?;
            if fit == Fit::Enough {
                return Ok(grown);
            }
            for groups in self.kinds_that_help(fit) {
                let largest = groups.iter().map(|group| grown.size_of(group)).max().unwrap_or(1);
                let step = (largest * tenths).div_ceil(10);
                for group in groups {
                    let size = (grown.size_of(group) + step).min(self.ample_size);
                    grown = grown.resized(slice::from_ref(group), size);
                }
            }
        }
        for groups in self.kinds_that_help(fit) {
            grown = grown.resized(groups, self.ample_size);
        }
        Ok(grown)
    }

    fn kinds_that_help(&self, fit: Fit) -> impl Iterator<Item = &Vec<SizeGroup>> {
        let kinds = self.kinds.iter();
        kinds.filter(move |groups| fit != Fit::BlocksVoice || groups[0].item == Item::Channel)
    }

    /// Lowers the sizes of `design` as far as the test allows: first those of all servers and of all trunks
    /// together, since equal parts lose least in a failure, and then those of each group that needs less.
    pub(super) fn shrink(&mut self, design: Candidate) -> Result<Candidate, E> {
        let kinds = self.kinds.clone();
        let mut current = design;
        for groups in &kinds {
            current = self.lowest(&current, groups)?;
        }
        for group in kinds.iter().filter(|groups| groups.len() > 1).flatten() {
            current = self.lowest(&current, slice::from_ref(group))?;
        }
        Ok(current)
    }

    /// Returns `enough` with the lowest cap on the sizes of `groups` that passes.
    fn lowest(&mut self, enough: &Candidate, groups: &[SizeGroup]) -> Result<Candidate, E> {
        let mut caps = Vec::new();
        for group in groups {
            let mut size = enough.size_of(group);
            while size > group.least {
                size = group.below(size);
                caps.push(size);
            }
        }
        caps.stable_sort();
        caps.dedup();
        // The largest cap comes first, because it mostly fails. Then the caps are bisected.
        let mut open = 0..caps.len();
        let mut index = caps.len().saturating_sub(1);
        let mut lowest = enough.clone();
        while !open.is_empty() {
            let candidate = enough.capped(groups, caps[index]);
            if (self.test)(&candidate)? == Fit::Enough {
                open.end = index;
                lowest = candidate;
            } else {
                open.start = index + 1;
            }
            index = open.start.midpoint(open.end);
        }
        Ok(lowest)
    }
}
