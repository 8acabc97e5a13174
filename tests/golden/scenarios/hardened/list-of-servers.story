    10.000 s  server14 goes down.
    20.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
    24.001 s  server15 declares server14 dead.
    60.000 s  The client of job 1 moves from server14 to server15.
    60.000 s  pc52 submits job 1 to server15, a fax for fax57 (a).
    61.116 s  server15 accepts job 1.
    80.016 s  server15 starts sending job 1 to fax57 (k).
    97.160 s  Page 1 of job 1 is confirmed at server15.
   115.454 s  Page 2 of job 1 is confirmed at server15.
   133.748 s  Page 3 of job 1 is confirmed at server15.
   152.042 s  Page 4 of job 1 is confirmed at server15.
   170.336 s  Page 5 of job 1 is confirmed at server15.
   170.336 s  Job 1 is delivered after 1 min 50 s.
   172.664 s  server15 tells pc52 that job 1 has been sent (m).
