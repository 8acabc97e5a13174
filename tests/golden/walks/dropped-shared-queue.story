     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take a fax from queue (l).
     0.001 s  server16 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.224 s  server14 passes job 1 on to queue (a).
    10.448 s  queue confirms to server14 that it has job 1 on disk (d).
    10.448 s  server14 accepts job 1.
    10.448 s  queue gives server14 job 1 to send (a).
    15.698 s  server14 gets a busy signal for job 1.
    15.698 s  server14 tells queue that job 1 has not been sent: the number was busy (m).
    15.699 s  server14 can take a fax from queue (l).
    15.700 s  queue acknowledges server14's message about job 1 (y).
   195.700 s  queue gives server15 job 1 to send (a).
   200.950 s  server15 gets a busy signal for job 1.
   200.950 s  server15 tells queue that job 1 has not been sent: the number was busy (m).
   200.951 s  server15 can take a fax from queue (l).
   200.951 s  queue acknowledges server15's message about job 1 (y).
   380.951 s  queue gives server16 job 1 to send (a).
   386.204 s  server16 gets a busy signal for job 1.
   386.204 s  server16 tells queue that job 1 has not been sent: the number was busy (m).
   386.205 s  server16 can take a fax from queue (l).
   386.207 s  queue acknowledges server16's message about job 1 (y).
   566.207 s  queue gives server14 job 1 to send (a).
   571.458 s  server14 gets a busy signal for job 1.
   571.458 s  server14 tells queue that job 1 has not been sent: the number was busy (m).
   571.459 s  server14 can take a fax from queue (l).
   571.459 s  queue acknowledges server14's message about job 1 (y).
   610.000 s  queue tells pc52 that job 1 has not been sent: it has expired (m).
   610.001 s  Job 1 fails after 10 min 00 s.
