//! Detects a program whose replies depend on more than the request.
//!
//! A sample of the requests is repeated in a second process, in batches and in reverse order. That
//! process thus has another history than the first, and another clock. A short command
//! may have too few requests for that, so the first of each type are finally repeated in several orders.

use std::sync::Arc;

use super::error::{NodeError, Problem};
use super::process::Process;
use super::program::Exchange;
use crate::base::ordering::CompactMap;

/// The first requests of each type are all repeated, so that rare inputs are covered.
const ALWAYS_REPEATED: u64 = 100;
/// One in this many of the others is repeated. A prime does not fall into step with the servers.
const SAMPLE_INTERVAL: u64 = 17;
const BATCH_SIZE: usize = 32;
/// The number of requests of each type that are repeated in several orders.
const REORDERED: u64 = 12;
/// Each order takes requests that are this far apart.
const STRIDES: [usize; 4] = [1, 3, 7, 13];

#[derive(Default)]
pub(super) struct Audit {
    /// The number of requests of each type so far.
    counts: CompactMap<String, u64>,
    batch: Vec<Arc<Exchange>>,
    reordered: Vec<Arc<Exchange>>,
    second_process: Option<Process>,
}

impl Audit {
    /// Notes an exchange whose request has the given type. Returns whether a batch is complete.
    pub(super) fn record(&mut self, request_type: &str, exchange: &Arc<Exchange>) -> bool {
        let count = self.counts.entry(request_type.to_owned()).or_default();
        *count += 1;
        if *count <= ALWAYS_REPEATED || count.is_multiple_of(SAMPLE_INTERVAL) {
            self.batch.push(Arc::clone(exchange));
        }
        if *count <= REORDERED {
            self.reordered.push(Arc::clone(exchange));
        }
        self.batch.len() >= BATCH_SIZE
    }

    /// Repeats all requests that are left. In one order, each comes twice in a row.
    pub(super) fn repeat_all(
        &mut self,
        start_process: impl Fn() -> Result<Process, NodeError>,
    ) -> Result<(), NodeError> {
        self.repeat_batch(&start_process)?;
        let sample = std::mem::take(&mut self.reordered);
        for stride in STRIDES {
            let copies = if stride == 1 { 2 } else { 1 };
            for offset in 0..stride {
                for exchange in sample.iter().rev().skip(offset).step_by(stride) {
                    self.batch.extend(std::iter::repeat_n(Arc::clone(exchange), copies));
                }
            }
        }
        self.repeat_batch(start_process)
    }

    /// Repeats the requests of the current batch.
    pub(super) fn repeat_batch(
        &mut self,
        start_process: impl Fn() -> Result<Process, NodeError>,
    ) -> Result<(), NodeError> {
        while let Some(exchange) = self.batch.pop() {
            let process = match &mut self.second_process {
                Some(process) => process,
                empty @ None => empty.insert(start_process()?),
            };
            match process.exchange(&exchange.request).map(|reply| reply.to_string()) {
                Ok(reply) if reply == exchange.reply_text => {}
                Ok(second_reply) => {
                    return Err(exchange.error(Problem::HiddenState { second_reply }));
                }
                Err(NodeError(failure)) => {
                    let second_reply = format!("a second process {}", failure.problem);
                    let mut error = exchange.error(Problem::HiddenState { second_reply });
                    error.0.stderr = failure.stderr;
                    return Err(error);
                }
            }
        }
        Ok(())
    }
}
