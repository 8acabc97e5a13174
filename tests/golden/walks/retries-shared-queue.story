     0.001 s  server58 can take 3 faxes from queue (l).
    10.000 s  pc52 submits job 1 to server58, a fax for fax57 (a).
    10.223 s  pc52 submits job 2 to server58, a fax for fax59 (a).
    10.224 s  server58 passes job 1 on to queue (a).
    10.669 s  server58 passes job 2 on to queue (a).
    10.670 s  queue confirms to server58 that it has job 1 on disk (d).
    10.670 s  server58 accepts job 1.
    10.670 s  queue gives server58 job 1 to send (a).
    11.115 s  server58 accepts job 2.
    11.115 s  queue confirms to server58 that it has job 2 on disk (d).
    11.115 s  queue gives server58 job 2 to send (a).
    16.143 s  server58 gets a busy signal for job 1.
    16.143 s  server58 tells queue that job 1 has not been sent: the number was busy (m).
    16.144 s  server58 can take 2 faxes from queue (l).
    16.144 s  queue acknowledges server58's message about job 1 (y).
    26.937 s  server58 starts sending job 2 to fax59 (k).
    30.000 s  Line 1 of server58 is unavailable.
    30.000 s  Line 2 of server58 is unavailable.
    30.000 s  The call for job 2 at server58 drops.
    30.000 s  Line 3 of server58 is unavailable.
    30.000 s  server58 tells queue that job 2 has not been sent: the call dropped (m).
    30.001 s  server58 can take no fax from queue now (l).
    30.001 s  queue acknowledges server58's message about job 2 (y).
    40.000 s  Line 1 of server58 can be used again.
    40.000 s  Line 2 of server58 can be used again.
    40.000 s  Line 3 of server58 can be used again.
    40.001 s  server58 can take 3 faxes from queue (l).
    60.000 s  pc52 submits job 3 to server58, a fax for fax58 (a).
    60.224 s  server58 passes job 3 on to queue (a).
    60.448 s  queue confirms to server58 that it has job 3 on disk (d).
    60.448 s  server58 accepts job 3.
    60.448 s  queue gives server58 job 3 to send (a).
    90.001 s  queue gives server58 job 2 to send (a).
   105.019 s  server58 starts sending job 2 to fax59 (k).
   122.163 s  Page 1 of job 2 is confirmed at server58.
   122.163 s  Job 2 is delivered after 1 min 52 s.
   124.491 s  server58 tells queue that job 2 has been sent (m).
   124.492 s  server58 can take 2 faxes from queue (l).
   124.492 s  queue acknowledges server58's message about job 2 (y).
   124.492 s  queue tells pc52 that job 2 has been sent (m).
   125.698 s  The call for job 3 at server58 is not answered.
   125.698 s  server58 tells queue that job 3 has not been sent: there was no answer (m).
   125.699 s  server58 can take 3 faxes from queue (l).
   125.700 s  queue acknowledges server58's message about job 3 (y).
   196.144 s  queue gives server58 job 1 to send (a).
   201.394 s  server58 gets a busy signal for job 1.
   201.394 s  server58 tells queue that job 1 has not been sent: the number was busy (m).
   201.395 s  server58 can take 3 faxes from queue (l).
   201.395 s  queue acknowledges server58's message about job 1 (y).
   381.395 s  queue gives server58 job 1 to send (a).
   386.646 s  server58 gets a busy signal for job 1.
   386.646 s  server58 tells queue that job 1 has not been sent: the number was busy (m).
   386.647 s  server58 can take 3 faxes from queue (l).
   386.647 s  queue acknowledges server58's message about job 1 (y).
   386.647 s  queue tells pc52 that job 1 has not been sent: the number was busy (m).
   386.648 s  Job 1 fails after 6 min 17 s.
   425.700 s  queue gives server58 job 3 to send (a).
   490.950 s  The call for job 3 at server58 is not answered.
   490.950 s  server58 tells queue that job 3 has not been sent: there was no answer (m).
   490.951 s  server58 can take 3 faxes from queue (l).
   490.951 s  queue acknowledges server58's message about job 3 (y).
   790.951 s  queue gives server58 job 3 to send (a).
   856.202 s  The call for job 3 at server58 is not answered.
   856.202 s  server58 tells queue that job 3 has not been sent: there was no answer (m).
   856.203 s  server58 can take 3 faxes from queue (l).
   856.203 s  queue acknowledges server58's message about job 3 (y).
   856.203 s  queue tells pc52 that job 3 has not been sent: there was no answer (m).
   856.204 s  Job 3 fails after 13 min 16 s.
