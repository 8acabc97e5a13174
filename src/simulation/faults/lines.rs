//! Lines, which fail and are repaired one by one.

use crate::base::ids::{Part, ServerId};
use crate::record::events::TraceEvent;
use crate::record::findings::PartState;
use crate::scenario::Fault;
use crate::simulation::Core;

impl Core<'_, '_> {
    /// Fails as many working lines of `server` as fault `index` names. Lines that hang let incoming calls ring unanswered.
    pub(crate) fn fail_lines(&mut self, server: ServerId, index: u32) {
        let Fault { lines: count, hangs, .. } = self.context.scenario.faults[index as usize];
        let mut failed = Vec::new();
        while failed.len() < count as usize
            && let Some(line) = self.servers[server].lines.lowest_in_service()
        {
            let part = Part::Line(server);
            self.emit(&TraceEvent::FaultBegins { part, line: Some(line) });
            self.start_outage(part, PartState::Down, &mut |sim| sim.fail_line(server, line, hangs));
            failed.push(line);
        }
        if hangs {
            self.update_service_state();
        }
        self.faults.states[index as usize].failed_lines.push_back(failed);
    }

    /// Fails one line and drops the call on it, if any.
    fn fail_line(&mut self, server: ServerId, line: u32, hangs: bool) {
        let lines = &mut self.servers[server].lines;
        let token = lines.fail_line(self.context.now, line);
        if hangs {
            lines.hang_line(line);
        }
        if let Some(token) = token {
            self.on_busy_line_failed(server, token);
        }
    }

    /// Applies a pending stuck-line fault, if there is one, when `call` on `line` ends. Returns
    /// whether the line is now stuck, that is, stays busy because the far end does not clear the
    /// call.
    pub(crate) fn try_stick_line(&mut self, server: ServerId, line: u32, call: u32) -> bool {
        let host = &mut self.servers[server];
        // A hung line has answered no call, and is out of service already.
        if host.lines.is_ringing_unanswered(line) {
            return false;
        }
        let Some(index) = host.pending_stuck_lines.pop_front() else { return false };
        host.lines.stick(self.context.now, line, call);
        self.emit(&TraceEvent::FaultBegins { part: Part::Hook(server), line: Some(line) });
        let repair_time = self.faults.sample_repair_time(&self.context, index);
        self.open_account(index, PartState::Down, repair_time);
        self.start_outage(Part::Hook(server), PartState::Down, &mut |_| {});
        self.faults.states[index as usize].failed_lines.push_back(vec![line]);
        if let Some(repair_time) = repair_time {
            self.faults.request_repair(&mut self.context, index, repair_time);
        }
        true
    }

    /// Repairs the lines taken out by the oldest unrepaired occurrence of fault `index`.
    pub(crate) fn repair_lines(&mut self, server: ServerId, index: u32) {
        let lines = self.faults.states[index as usize].failed_lines.pop_front().unwrap_or_default();
        let part = self.context.scenario.faults[index as usize].part;
        for line in lines {
            self.emit(&TraceEvent::Repaired { part, line: Some(line) });
            let host = &mut self.servers[server];
            host.lines.record_usage(self.context.now);
            host.lines.repair_line(line);
            host.lines.unstick(line);
            self.offer_idle_line(server);
            self.end_outage(part, PartState::Down);
        }
    }
}
