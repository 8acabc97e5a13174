    23.768 s  fax57 starts sending job 1 to server14, a fax for ws54 (a).
    56.482 s  Page 1 of job 1 is confirmed at server14.
    90.347 s  Page 2 of job 1 is confirmed at server14.
    90.347 s  server14 needs disk space for job 1 and asks server15 and server16 (b, round 1).
    90.349 s  server15 has 20.0 MiB free and offers server14 disk space for job 1 (c).
    90.351 s  server16 can't help server14 with job 1 (b).
    90.355 s  server14 hands job 1 over to server15 via the LAN (a).
   124.211 s  Page 3 of job 1 is confirmed at server14.
   158.075 s  Page 4 of job 1 is confirmed at server14.
   191.939 s  Page 5 of job 1 is confirmed at server14.
   191.939 s  server14 accepts job 1.
   191.972 s  server15 confirms to server14 that it has job 1 on disk (d).
   194.267 s  server14 notifies ws54 that job 1 has been received (e).
   254.268 s  ws54 asks server14 for the image of job 1 (f).
   254.269 s  server14 forwards ws54's request for the image of job 1 to server15 (g).
   270.000 s  server15 goes down.
   854.268 s  ws54 asks server14 for the image of job 1 (f).
   854.269 s  server14 forwards ws54's request for the image of job 1 to server15 (g).
  1454.268 s  ws54 asks server14 for the image of job 1 (f).
  1454.269 s  server14 forwards ws54's request for the image of job 1 to server15 (g).
  1800.000 s  Job 1 is lost: no copy of it remains.
