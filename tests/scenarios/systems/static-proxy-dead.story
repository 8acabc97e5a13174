     0.000 s  Line 1 of server14 is unavailable.
     5.000 s  server15 goes down.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 accepts job 1.
    10.448 s  The transfer of job 1 from server14 to server15 is interrupted.
    10.448 s  No peer can help server14 with job 1 now.
   180.000 s  Line 1 of server14 can be used again.
   193.768 s  server14 starts sending job 1 to fax57 (k).
   210.911 s  Page 1 of job 1 is confirmed at server14.
   229.205 s  Page 2 of job 1 is confirmed at server14.
   229.205 s  Job 1 is delivered after 3 min 39 s.
   231.533 s  server14 tells pc52 that job 1 has been sent (m).
   485.000 s  server15 is up again.
