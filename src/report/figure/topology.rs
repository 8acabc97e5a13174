//! The diagram of a site with the mean utilisation of its lines, disks and LANs over a run.

use crate::record::Record;
use crate::record::time_series::NetworkLayout;
use crate::report::diagram::{Wiring, utilisation};

/// Draws the diagram as SVG. It has no trunks, load balancers or failure domains, because a record
/// does not say how they are wired.
pub(crate) fn draw(title: &str, record: &Record, network: &NetworkLayout) -> String {
    utilisation::draw(&Wiring::of_record(record, network), title, record).svg
}
