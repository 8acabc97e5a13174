    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.911 s  Page 1 of job 1 is confirmed at server14.
    59.205 s  Page 2 of job 1 is confirmed at server14.
    59.205 s  server14 accepts job 1.
    60.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    60.447 s  server14 accepts job 2.
    61.533 s  server14 notifies pc52 that job 1 has been received (e).
    76.268 s  server14 starts sending job 2 to fax57 (k).
    93.411 s  Page 1 of job 2 is confirmed at server14.
   100.000 s  Job 1 moves from server14 to server15 instantly.
   100.000 s  Job 2 moves from server14 to server15 instantly.
   100.000 s  server14 goes down.
   100.000 s  The call for job 2 at server14 drops.
   113.768 s  server15 starts sending job 2 to fax57 (k).
   130.911 s  Page 1 of job 2 is confirmed at server15.
   149.205 s  Page 2 of job 2 is confirmed at server15.
   149.205 s  Job 2 is delivered after 1 min 29 s.
   151.533 s  server15 tells pc52 that job 2 has been sent (m).
   361.534 s  pc52 asks server15 for the image of job 1 (f).
   363.588 s  server15 sends pc52 the image of job 1 (a).
   364.036 s  Job 1 is delivered after 5 min 54 s.
