//! Compares faxsim with theory and with real systems.

mod hylafax;
mod independent_models;
mod kamailio;
mod lan;
mod reference;
mod significance;
mod statistics;
mod voip;
