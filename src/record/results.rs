//! All results of a run. Programs may build a [`Record`] themselves, so that its fields and those
//! of its parts stay as they are. Whatever else is measured is here.

use super::causes::Causes;
use super::findings::RunFindings;
use super::{Calls, Record, Times};

/// A run: its record, and more of the whole run and its parts.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Results {
    /// The record.
    pub record: Record,
    /// More of the whole run.
    pub run: More,
    /// More of each server, in the record's order.
    pub servers: Vec<More>,
    /// More of each source of traffic, in the record's order.
    pub traffic: Vec<More>,
}

/// What is measured of a run, a server or a source of traffic beside its fields in the [`Record`].
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct More {
    /// Of a run: what the time of faxes went to, for those sent, those received, and those between
    /// terminals.
    pub causes: [Causes; 3],
    /// Of a run: from the first call of a document that comes in until a server has all of it.
    pub stored_time: Times,
    /// Calls between servers and facsimiles. Of a server: calls to numbers that it answers, and
    /// calls that it makes.
    pub calls: Calls,
    /// Those of them that facsimiles make.
    pub incoming_calls: Calls,
    /// Of a run: faxes that arrived. A received fax has arrived when a server has it, whether it is
    /// read or not.
    pub arrived: u64,
    /// Of a server that alone answers its number: callers who gave up after they had heard busy
    /// each time.
    pub always_busy: u64,
    /// Of a run: faxes that were accepted without their second copy.
    pub(crate) with_one_copy: u64,
    /// Of a run: referrals of clients to a peer with disk space.
    pub(crate) referred: u64,
    /// Of a run: harm, outages and their causes.
    pub(crate) findings: RunFindings,
}
