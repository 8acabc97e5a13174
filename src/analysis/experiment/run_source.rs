//! The interface through which an analysis gets its runs. Threads, files and progress bars are the
//! caller's concern.

use std::borrow::Cow;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::base::engine::chance;
use crate::scenario::Scenario;
use crate::simulation::RunStopped;

/// The result of a run.
#[derive(Clone, Debug)]
pub(crate) struct Measured<T> {
    pub(crate) value: T,
    /// Whether the run drew no random number. Every seed then gives this value.
    pub(crate) is_exact: bool,
}

impl<T> Measured<T> {
    pub(crate) fn by<E>(simulate: impl FnOnce() -> Result<T, E>) -> Result<Self, E> {
        let (value, has_drawn) = chance::detect(simulate);
        Ok(Self { value: value?, is_exact: !has_drawn })
    }

    pub(crate) fn map<U>(self, convert: impl FnOnce(T) -> U) -> Measured<U> {
        Measured { value: convert(self.value), is_exact: self.is_exact }
    }
}

/// Cancels a run by returning `false`.
pub(crate) type ShouldContinue<'c> = &'c mut dyn FnMut() -> bool;

/// A run that a store can make, keep and find again.
pub(crate) trait KeyedRun: Sync {
    type Output: Clone + Serialize + DeserializeOwned + Send;

    /// Returns a hash of everything but the seed on which the output depends.
    fn case_key(&self) -> String;

    fn seed(&self) -> u64;

    /// Returns the site that is simulated, which tells whose code the output depends on.
    fn scenario(&self) -> Cow<'_, Scenario>;

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<Self::Output, RunStopped>;

    fn measure(
        &self,
        should_continue: ShouldContinue<'_>,
    ) -> Result<Measured<Self::Output>, RunStopped> {
        Measured::by(|| self.simulate(should_continue))
    }
}

/// Supplies the `Output` of runs that are described by a `Run`.
pub(crate) trait RunSource<Run, Output, E> {
    /// Returns the results of `runs` in order. `purpose` is a progress message.
    fn fetch(&mut self, purpose: &str, runs: &[Run]) -> Result<Vec<Measured<Output>>, E>;

    /// Announces runs that will be fetched a few at a time, so that a source which keeps its results
    /// can make them all in parallel.
    fn prepare(&mut self, _purpose: &str, _runs: &[Run]) -> Result<(), E> {
        Ok(())
    }
}

impl<Run, Output, E, F> RunSource<Run, Output, E> for F
where
    F: FnMut(&str, &[Run]) -> Result<Vec<Measured<Output>>, E>,
{
    fn fetch(&mut self, purpose: &str, runs: &[Run]) -> Result<Vec<Measured<Output>>, E> {
        self(purpose, runs)
    }
}

/// How much of a scenario a run simulates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Extent {
    Full,
    /// Only the faxes around some windows.
    Excerpt,
}

/// A run of one of the cases of a design.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CaseRun {
    pub(crate) case: usize,
    /// Counted from 1. This is also the random seed.
    pub(crate) replication: u32,
    pub(crate) extent: Extent,
}
