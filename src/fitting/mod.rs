//! Fits a scenario to call records, for `faxsim new --from-log`. `from_log` builds the model, and `holdout` tests
//! it against the days that it was not fitted to.

pub(crate) mod from_log;
pub(crate) mod holdout;
