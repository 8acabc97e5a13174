//! Decides whether a fault can have caused the duplicate of a fax. One that was over before the first
//! delivering call was requested cannot, unless its effect lasts: the servers have had time to agree.

use smallvec::SmallVec;

use crate::base::ids::ServerId;

/// The dials of one fax that no fault has overlapped. Without any, every duplicate is excused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Exposure {
    /// The servers that have requested their latest dial since the last fault ended, sorted.
    sound_dials: SmallVec<ServerId, 2>,
    /// Whether such a dial made the first delivery.
    is_first_delivery_sound: bool,
    /// Whether something that a server knew or was told about the fax is gone for good.
    has_lasting_effect: bool,
}

impl Exposure {
    pub(super) fn on_fault(&mut self) {
        self.sound_dials.clear();
        self.is_first_delivery_sound = false;
    }

    pub(super) fn on_lasting_fault(&mut self) {
        self.on_fault();
        self.has_lasting_effect = true;
    }

    /// Records a dial while no fault is going on.
    pub(super) fn on_dial(&mut self, server: ServerId) {
        if !self.has_lasting_effect
            && let Err(index) = self.sound_dials.binary_search(&server)
        {
            self.sound_dials.insert(index, server);
        }
    }

    pub(super) fn on_first_delivery(&mut self, server: Option<ServerId>) {
        self.is_first_delivery_sound = self.has_sound_dial(server);
    }

    pub(super) fn excuses_duplicate_by(&self, server: Option<ServerId>) -> bool {
        !(self.is_first_delivery_sound && self.has_sound_dial(server))
    }

    fn has_sound_dial(&self, server: Option<ServerId>) -> bool {
        server.is_some_and(|server| self.sound_dials.contains(&server))
    }

    pub(super) fn remap_servers(&mut self, map_id: &impl Fn(ServerId) -> ServerId) {
        self.sound_dials.iter_mut().for_each(|server| *server = map_id(*server));
        self.sound_dials.sort_unstable();
    }
}
