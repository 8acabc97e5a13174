//! The paths of a scenario's network around failed parts.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use super::servers::host;
use crate::base::ids::Part;
use crate::models::network::lan::PathTable;
use crate::scenario::Scenario;

const MAX_KEPT_TABLES: usize = 16;

/// Computes path tables on demand. Clones share them.
#[derive(Clone)]
pub(super) struct Routes<'s> {
    scenario: &'s Scenario,
    tables: Arc<Mutex<BTreeMap<Vec<Part>, Arc<PathTable>>>>,
}

impl<'s> Routes<'s> {
    pub(super) fn new(scenario: &'s Scenario) -> Self {
        Self { scenario, tables: Arc::default() }
    }

    pub(super) fn avoiding(&self, parts: &[Part]) -> Arc<PathTable> {
        let mut tables = self.tables.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(table) = tables.get(parts) {
            return Arc::clone(table);
        }
        if tables.len() == MAX_KEPT_TABLES {
            tables.pop_last();
        }
        let lans: Vec<_> = self.scenario.lans.iter().map(|lan| host::lan_config(lan)).collect();
        let bridges: Vec<_> =
            self.scenario.bridges.iter().map(|bridge| host::bridge_config(bridge)).collect();
        let table = Arc::new(PathTable::avoiding(&lans, &bridges, parts));
        tables.insert(parts.to_vec(), Arc::clone(&table));
        table
    }
}
