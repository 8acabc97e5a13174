//! Former names of public items, kept so that existing programs compile. Nothing else in the crate
//! uses them.
//!
//! Each module here is re-exported, hidden, by the public module whose path its name spells. A
//! renamed type, function or module is an alias; a renamed method is a deprecated wrapper in
//! `methods`.

mod methods;

pub(crate) mod station {
    pub use crate::station::DestinationQueues as Numbers;
    pub use crate::station::PageState as Page;
    pub use crate::station::PendingEncodings as Coding;
    pub use crate::station::Reservation as Promise;
    pub use crate::station::Reservations as Promises;
    pub use crate::station::ResourceStatus as Look;
    pub use crate::station::TransferKey as Tie;
    pub use crate::station::VolatileState as Memory;
    pub use crate::station::restart_inputs as told_after_start;
}

pub(crate) mod verify_world {
    pub use crate::verify::world::PageState as Page;
    pub use crate::verify::world::TransferKey as Tie;
}
