//! Lets an inspector of a run look only at the items that an event has touched.

/// The IDs of the items that may have changed. It records nothing until it is first read.
#[derive(Debug)]
pub(crate) struct ChangeLog<Id> {
    ids: Option<Vec<Id>>,
}

impl<Id> Default for ChangeLog<Id> {
    fn default() -> Self {
        Self { ids: None }
    }
}

impl<Id: Copy + Eq> ChangeLog<Id> {
    #[inline]
    pub(crate) fn note(&mut self, id: Id) {
        if let Some(ids) = &mut self.ids {
            push_unless_repeated(ids, id);
        }
    }

    /// Replaces the contents of `changed` with the IDs noted since the previous call, which may contain
    /// duplicates. The first call returns `all` instead.
    pub(crate) fn take(&mut self, changed: &mut Vec<Id>, all: impl Iterator<Item = Id>) {
        changed.clear();
        if let Some(ids) = &mut self.ids {
            std::mem::swap(ids, changed);
        } else {
            changed.extend(all);
            self.ids = Some(Vec::new());
        }
    }
}

#[cold]
#[inline(never)]
fn push_unless_repeated<Id: Copy + Eq>(ids: &mut Vec<Id>, id: Id) {
    if ids.last() != Some(&id) {
        ids.push(id);
    }
}
