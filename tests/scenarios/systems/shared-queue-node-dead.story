     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take a fax from queue (l).
     0.001 s  server16 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 passes job 1 on to queue (a).
    10.896 s  queue confirms to server14 that it has job 1 on disk (d).
    10.896 s  server14 accepts job 1.
    10.896 s  queue gives server14 job 1 to send (a).
    27.166 s  server14 starts sending job 1 to fax57 (k).
    40.000 s  queue goes down.
    44.310 s  Page 1 of job 1 is confirmed at server14.
    60.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    60.447 s  The transfer of job 2 from server14 to queue is interrupted.
    62.604 s  Page 2 of job 1 is confirmed at server14.
    62.604 s  Job 1 is delivered after 52.6 s.
    64.932 s  server14 tells queue that job 1 has been sent (m).
    64.933 s  server14 can take a fax from queue (l).
    74.001 s  server14 can take no fax from queue now (l).
    83.768 s  fax57 starts sending job 3 to server14, a fax for pc52 (a).
    90.447 s  The transfer of job 2 from server14 to queue is interrupted.
    94.932 s  server14 tells queue that job 1 has been sent (m).
   100.912 s  Page 1 of job 3 is confirmed at server14.
   119.207 s  Page 2 of job 3 is confirmed at server14.
   119.207 s  server14 accepts job 3.
   120.447 s  The transfer of job 2 from server14 to queue is interrupted.
   121.535 s  The transfer of job 3 from server14 to queue is interrupted.
   121.536 s  server14 can take a fax from queue (l).
   124.932 s  server14 tells queue that job 1 has been sent (m).
   150.447 s  The transfer of job 2 from server14 to queue is interrupted.
   151.535 s  The transfer of job 3 from server14 to queue is interrupted.
   154.932 s  server14 tells queue that job 1 has been sent (m).
   180.447 s  The transfer of job 2 from server14 to queue is interrupted.
   181.535 s  The transfer of job 3 from server14 to queue is interrupted.
   184.932 s  server14 tells queue that job 1 has been sent (m).
   210.447 s  The transfer of job 2 from server14 to queue is interrupted.
   211.535 s  The transfer of job 3 from server14 to queue is interrupted.
   214.932 s  server14 tells queue that job 1 has been sent (m).
   240.447 s  The transfer of job 2 from server14 to queue is interrupted.
   241.535 s  The transfer of job 3 from server14 to queue is interrupted.
   244.932 s  server14 tells queue that job 1 has been sent (m).
   270.447 s  The transfer of job 2 from server14 to queue is interrupted.
   271.535 s  The transfer of job 3 from server14 to queue is interrupted.
   274.932 s  server14 tells queue that job 1 has been sent (m).
   300.447 s  The transfer of job 2 from server14 to queue is interrupted.
   301.535 s  The transfer of job 3 from server14 to queue is interrupted.
   304.932 s  server14 tells queue that job 1 has been sent (m).
   330.447 s  The transfer of job 2 from server14 to queue is interrupted.
   331.535 s  The transfer of job 3 from server14 to queue is interrupted.
   334.932 s  server14 tells queue that job 1 has been sent (m).
   340.000 s  queue is up again.
   340.000 s  queue asks server14 how many faxes it can take (o).
   340.000 s  queue asks server15 how many faxes it can take (o).
   340.000 s  queue asks server16 how many faxes it can take (o).
   340.002 s  server16 can take a fax from queue (l).
   340.003 s  server14 tells queue that job 1 has been sent (m).
   340.003 s  server14 passes job 2 on to queue (a).
   340.004 s  server15 can take a fax from queue (l).
   340.006 s  queue acknowledges server14's message about job 1 (y).
   340.006 s  queue tells pc52 that job 1 has been sent (m).
   340.449 s  server14 passes job 3 on to queue (a).
   340.452 s  queue confirms to server14 that it has job 2 on disk (d).
   340.452 s  queue gives server15 job 2 to send (a).
   340.456 s  server14 accepts job 2.
   340.511 s  server14 can take a fax from queue (l).
   340.514 s  queue confirms to server14 that it has job 3 on disk (d).
   340.514 s  queue notifies pc52 that job 3 has been received (e).
   356.752 s  server15 starts sending job 2 to fax57 (k).
   370.518 s  pc52 asks server14 for the image of job 3 (f).
   370.519 s  server14 forwards pc52's request for the image of job 3 to queue (g).
   371.207 s  queue sends pc52 the image of job 3 (a).
   371.656 s  Job 3 is delivered after 5 min 02 s.
   371.656 s  queue tells server14 that the client has the image of job 3 (h).
   373.896 s  Page 1 of job 2 is confirmed at server15.
   392.190 s  Page 2 of job 2 is confirmed at server15.
   392.190 s  Job 2 is delivered after 5 min 32 s.
   394.518 s  server15 tells queue that job 2 has been sent (m).
   394.519 s  server15 can take a fax from queue (l).
   394.521 s  queue acknowledges server15's message about job 2 (y).
   394.521 s  queue tells pc52 that job 2 has been sent (m).
