    63.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    65.000 s  The disk of server14 fails, and its contents are lost.
    70.000 s  The disk of server14 works again.
    80.911 s  Page 1 of job 1 is confirmed at server14.
    99.205 s  Page 2 of job 1 is confirmed at server14.
    99.205 s  server14 accepts job 1.
   101.533 s  server14 notifies pc52 that job 1 has been received (e).
   200.000 s  server14 goes down.
   401.534 s  pc52 asks server15 for the image of job 1 (f).
   403.588 s  server15 sends pc52 the image of job 1 (a).
   404.036 s  Job 1 is delivered after 5 min 54 s.
