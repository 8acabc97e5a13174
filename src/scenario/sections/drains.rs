//! The `[[drains]]` section: which server is taken out of service for planned downtime, when, and
//! for how long.

use crate::base::ids::ServerId;
use crate::base::units::{Span, Time};
use crate::scenario::syntax::names::Name;
use crate::scenario::syntax::parsers::{boolean, instant, name, quantity, text};
use crate::scenario::syntax::section::section;

section! {
    /// Planned downtime of a server: it accepts no new calls or faxes, shuts down once it is idle,
    /// and returns to service later.
    pub struct Drain {
        /// Its name. Default: drain1, drain2 and so on.
        name: String = text(), filled;
        /// The server to drain for planned downtime.
        server: Name<ServerId> = name(), required;
        /// Whether it is enabled.
        active: bool = boolean(), default "true";
        /// When the drain starts.
        at: Time = instant(), required;
        /// Time until the server returns to service, even if it has not shut down.
        r#for: Span = quantity("1 s", "36525 d"), required;
    }
}
