//! Sizes a site: `faxsim plan`, `faxsim failover` and the what-if page. `README.md` in this folder describes
//! the modules and the searches.

pub(crate) mod capacity;
pub(crate) mod cases;
pub(crate) mod design;
pub(crate) mod failover;
pub(crate) mod impacts;
pub(crate) mod plan;
pub(crate) mod report;
pub(crate) mod results;
pub(crate) mod what_if;
