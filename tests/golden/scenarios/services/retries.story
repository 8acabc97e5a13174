    10.000 s  pc52 submits job 1 to server58, a fax for fax57 (a).
    10.223 s  pc52 submits job 2 to server58, a fax for fax59 (a).
    10.224 s  server58 accepts job 1.
    10.447 s  server58 accepts job 2.
    15.250 s  server58 gets a busy signal for job 1.
    26.045 s  server58 starts sending job 2 to fax59 (k).
    30.000 s  Line 1 of server58 is unavailable.
    30.000 s  Line 2 of server58 is unavailable.
    30.000 s  The call for job 2 at server58 drops.
    30.000 s  Line 3 of server58 is unavailable.
    40.000 s  Line 1 of server58 can be used again.
    40.000 s  Line 2 of server58 can be used again.
    40.000 s  Line 3 of server58 can be used again.
    60.000 s  pc52 submits job 3 to server58, a fax for fax58 (a).
    60.224 s  server58 accepts job 3.
   103.768 s  server58 starts sending job 2 to fax59 (k).
   120.911 s  Page 1 of job 2 is confirmed at server58.
   120.911 s  Job 2 is delivered after 1 min 51 s.
   123.239 s  server58 tells pc52 that job 2 has been sent (m).
   125.250 s  The call for job 3 at server58 is not answered.
   199.250 s  server58 gets a busy signal for job 1.
   383.250 s  server58 gets a busy signal for job 1.
   383.250 s  server58 tells pc52 that job 1 has not been sent: the number was busy (m).
   383.251 s  Job 1 fails after 6 min 13 s.
   489.250 s  The call for job 3 at server58 is not answered.
   853.250 s  The call for job 3 at server58 is not answered.
   853.250 s  server58 tells pc52 that job 3 has not been sent: there was no answer (m).
   853.251 s  Job 3 fails after 13 min 13 s.
