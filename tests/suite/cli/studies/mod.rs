//! Tests of `faxsim compare` and `faxsim merge`.

mod cluster;
mod compare;
mod figures;
mod study_records;
