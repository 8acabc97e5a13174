     0.000 s  Line 1 of server14 is unavailable.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 accepts job 1.
    10.448 s  server14 hands job 1 over to server15 via the LAN (a).
    26.716 s  server15 starts sending job 1 to fax57 (k).
    43.860 s  Page 1 of job 1 is confirmed at server15.
    45.000 s  server15 goes down.
    45.000 s  The call for job 1 at server15 drops.
   345.000 s  server15 is up again.
   358.768 s  server15 starts sending job 1 to fax57 (k).
   375.911 s  Page 2 of job 1 is confirmed at server15.
   375.911 s  Job 1 is delivered after 6 min 06 s.
   378.239 s  server15 tells server14 that job 1 has been sent (m).
   378.240 s  server14 tells pc52 that job 1 has been sent (m).
